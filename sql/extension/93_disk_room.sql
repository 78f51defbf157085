-- For the triggers on a single node's views (src/guards/disk_room.cpp).

CREATE FUNCTION vecext_has_room(relation regclass) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_has_room' LANGUAGE C STRICT;

COMMENT ON FUNCTION vecext_has_room(regclass) IS 'whether a new row of a table leaves vecext.merge_min_free_space free';
