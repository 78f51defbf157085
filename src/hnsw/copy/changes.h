/*
 * changes.h: tells a copy what changes on pages.
 *
 * A node's rows are copied before its page changes. A filtered search trusts them, and a row that
 * joins a node stops being pending in the same WAL record. New nodes, freed nodes and edges are only
 * noted; refresh.h applies them.
 */
#pragma once

#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

extern const ChangeObserver kCopyObserver;

} /* namespace vecext::hnsw */
