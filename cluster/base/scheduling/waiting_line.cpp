/*
 * waiting_line.cpp: see waiting_line.h.
 */
#include "base/scheduling/waiting_line.h"

namespace vecext::scheduling {

WaitingLine::Place::Place(WaitingLine *line, Time now)
	: line_(line), since_(now), at_(line->places_.insert(line->places_.end(), this))
{
}

/* What the first was called for may have been more than it took. */
WaitingLine::Place::~Place()
{
	const bool was_first = is_first();
	line_->places_.erase(at_);
	if (was_first)
		line_->call_first();
}

void WaitingLine::call_first()
{
	if (!places_.empty())
		places_.front()->called_.notify_one();
}

} /* namespace vecext::scheduling */
