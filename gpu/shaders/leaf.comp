/*
 * leaf.comp: a workgroup multiplies the panels of one tile with its guests, and writes their entries.
 *
 * An invocation has one row and all guests, so each word of a panel is read once. Neighbouring invocations read
 * neighbouring words. vecext/batch/leaves.h has the format of panels and the formula.
 */
#version 460
#extension GL_GOOGLE_include_directive : require
#extension GL_EXT_control_flow_attributes : require
#extension GL_EXT_spirv_intrinsics : require
#include "pass.glsl"

const uint kPanelRows = 16, kTilePanels = 4, kTileGuests = 8;
/* Words before the parts of a panel. */
const uint kBiases = kPanelRows, kRows = 3 * kPanelRows, kQuads = 4 * kPanelRows;

layout(local_size_x = kPanelRows, local_size_y = kTilePanels) in;

/* OpSDot of four packed bytes, for which glslang 12 has no function. A panel's bytes are below 128. */
spirv_instruction(extensions = ["SPV_KHR_integer_dot_product"], capabilities = [6018, 6019], id = 4450)
int dot_of_bytes(uint a, uint b, spirv_literal int format);

int dot_of_quads(uvec4 a, uvec4 b)
{
	return dot_of_bytes(a.x, b.x, 0) + dot_of_bytes(a.y, b.y, 0) + dot_of_bytes(a.z, b.z, 0) + dot_of_bytes(a.w, b.w, 0);
}

void main()
{
	const Tile tile = tiles[first_tile + gl_WorkGroupID.x];
	if (gl_LocalInvocationID.y >= tile.panels)
		return;
	const uint panel_words = kQuads + dims / 4 * kPanelRows, steps = dims / 16;
	const uint own = (tile.first_panel + gl_LocalInvocationID.y) * panel_words + gl_LocalInvocationID.x;
	const uint row = panels[own + kRows];

	/* The last guest also fills the free places. It has the highest number, so it wants the most rows. */
	uint guest[kTileGuests];
	int sums[kTileGuests];
	[[unroll]] for (uint g = 0; g < kTileGuests; g++) {
		guest[g] = visits[tile.first_visit + min(g, tile.visits - 1)].guest * (steps + 1);
		sums[g] = 0;
	}
	if (row < guests[guest[kTileGuests - 1] + steps].w)
		for (uint i = 0, at = own + kQuads; i < steps; i++, at += 4 * kPanelRows) {
			const uvec4 quads =
				uvec4(panels[at], panels[at + kPanelRows], panels[at + 2 * kPanelRows], panels[at + 3 * kPanelRows]);
			[[unroll]] for (uint g = 0; g < kTileGuests; g++)
				sums[g] += dot_of_quads(quads, guests[guest[g] + i]);
		}

	const float unit = uintBitsToFloat(panels[own]);
	const float bias = uintBitsToFloat(panels[own + kBiases + measure * kPanelRows]);
	[[unroll]] for (uint g = 0; g < kTileGuests; g++)
		if (g < tile.visits) {
			const uvec4 tail = guests[guest[g] + steps]; /* GuestTail */
			precise float distance =
				(bias + uintBitsToFloat(tail.y)) - (float(sums[g] - int(tail.z)) * unit) * (2 * uintBitsToFloat(tail.x));
			entries[visits[tile.first_visit + g].first_entry + tile.rows_before + gl_LocalInvocationIndex] =
				uvec2(key_of(distance), row < tail.w ? row : kNoRow);
		}
}
