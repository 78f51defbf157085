/*
 * iso_time.cpp: see iso_time.h.
 */
#include "model/iso_time.h"

#include <cstdio>
#include <ctime>

namespace vecext::model {

std::string iso_time(std::chrono::system_clock::time_point time)
{
	const auto micros = std::chrono::duration_cast<std::chrono::microseconds>(time.time_since_epoch()).count();
	const time_t seconds = micros / 1000000;
	tm parts{};
	gmtime_r(&seconds, &parts);
	char text[48];
	const size_t length = strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &parts);
	snprintf(text + length, sizeof(text) - length, ".%06dZ", static_cast<int>(micros % 1000000));
	return text;
}

} /* namespace vecext::model */
