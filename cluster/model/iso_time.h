/*
 * iso_time.h: the time stamp of logs and answers.
 */
#pragma once

#include <chrono>
#include <string>

namespace vecext::model {

/* "2026-01-02T03:04:05.678901Z" */
std::string iso_time(std::chrono::system_clock::time_point time);

} /* namespace vecext::model */
