/* pass.glsl: the data of a pass, as ../pass.h and ../leaf_pipeline.cpp lay it out. */

const uint kNoRow = 0x7fffffffu;
const uint kSignBit = 0x80000000u;

struct Visit {
	uint guest, first_entry;
};

struct Tile {
	uint first_panel, panels, first_visit, visits, rows_before;
};

layout(push_constant) uniform Constants {
	uint dims, measure, k, first_tile;
};

layout(std430, binding = 0) restrict readonly buffer Panels { uint panels[]; };
layout(std430, binding = 1) restrict readonly buffer Guests { uvec4 guests[]; };
layout(std430, binding = 2) restrict readonly buffer Visits { Visit visits[]; };
layout(std430, binding = 3) restrict readonly buffer Tiles { Tile tiles[]; };
layout(std430, binding = 4) restrict readonly buffer Strips { uint strips[]; };
layout(std430, binding = 5) restrict buffer Entries { uvec2 entries[]; };       /* key and row */
layout(std430, binding = 6) restrict writeonly buffer Lists { uvec2 lists[]; }; /* NearRow */

/* Keys are unsigned numbers in the order of their distances. */
uint key_of(float distance)
{
	const uint bits = floatBitsToUint(distance);
	return bits < kSignBit ? bits | kSignBit : ~bits;
}

uint distance_bits(uint key)
{
	return key < kSignBit ? ~key : key ^ kSignBit;
}
