/* device_choice.h: finds the machine's devices, and claims one. Failures throw std::runtime_error. */
#pragma once

#include <string>
#include <vector>

#include <vulkan/vulkan.h>

namespace vecext::gpu {

struct FoundDevice {
	VkPhysicalDevice handle;
	VkPhysicalDeviceType type;
	std::string description; /* its name, and its kind in brackets */
	bool is_suitable;

	/* The description, and what the device lacks. */
	std::string summary() const;
};

/* At least one. Discrete devices come first, and software comes last. */
std::vector<FoundDevice> find_devices();

/*
 * The first suitable device that matches `filter` and is free. It stays locked by a file in `lock_folder` until
 * the process ends. Commas separate the filter's alternatives. One matches if the description contains all its
 * words, in any case. The word "auto" matches all but software.
 */
FoundDevice claim_device(const std::string &filter, const std::string &lock_folder);

} /* namespace vecext::gpu */
