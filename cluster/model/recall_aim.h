/*
 * recall_aim.h: the recall that a search of a graph aims at.
 */
#pragma once

namespace vecext::model {

/* With these defaults, a search uses its ef as given. They also stand for a request from 0.3.0. */
struct RecallAim {
	double target = 0;      /* hnsw.target_recall; 0 for none */
	bool raises_ef = false; /* hnsw.raise_ef_search: without a target, aim at the extension's default */
};

} /* namespace vecext::model */
