/*
 * page_walk.h: the part of a scan that walks pages with a beam. It adds to IndexSearch::found.
 */
#pragma once

#include "hnsw/search/index_search.h"

namespace vecext::hnsw {

/* Walks from the top with the scan's ef. Leaves out the rows that were found before. */
void walk_pages(IndexSearch *search, const MetaPage &meta);

/* In an iterative scan: walks on from the nodes that the beam had no room for. */
void continue_on_pages(IndexSearch *search);

} /* namespace vecext::hnsw */
