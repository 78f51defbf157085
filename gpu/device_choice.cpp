/* device_choice.cpp: see device_choice.h. */
#include "device_choice.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstring>
#include <sstream>
#include <system_error>

#include "device.h"

namespace vecext::gpu {

namespace {

struct DeviceKind {
	VkPhysicalDeviceType type;
	const char *word;
};

/* In the order of preference. */
constexpr DeviceKind kDeviceKinds[] = {
	{VK_PHYSICAL_DEVICE_TYPE_DISCRETE_GPU, "discrete"},
	{VK_PHYSICAL_DEVICE_TYPE_VIRTUAL_GPU, "virtual"},
	{VK_PHYSICAL_DEVICE_TYPE_INTEGRATED_GPU, "integrated"},
	{VK_PHYSICAL_DEVICE_TYPE_OTHER, "other"},
	{VK_PHYSICAL_DEVICE_TYPE_CPU, "software"},
};

std::vector<VkPhysicalDevice> physical_devices()
{
	const VkApplicationInfo application = {.sType = VK_STRUCTURE_TYPE_APPLICATION_INFO,
										   .pApplicationName = "vecext-gpu",
										   .apiVersion = VK_API_VERSION_1_3};
	const VkInstanceCreateInfo info = {.sType = VK_STRUCTURE_TYPE_INSTANCE_CREATE_INFO,
									   .pApplicationInfo = &application};
	VkInstance instance = nullptr;
	check(vkCreateInstance(&info, nullptr, &instance), "start Vulkan");
	uint32_t count = 0;
	check(vkEnumeratePhysicalDevices(instance, &count, nullptr), "find a device");
	std::vector<VkPhysicalDevice> handles(count);
	check(vkEnumeratePhysicalDevices(instance, &count, handles.data()), "find a device");
	handles.resize(count);
	return handles;
}

bool matches_word(const FoundDevice &device, const std::string &word)
{
	if (strcasecmp(word.c_str(), "auto") == 0)
		return device.type != VK_PHYSICAL_DEVICE_TYPE_CPU;
	return strcasestr(device.description.c_str(), word.c_str()) != nullptr;
}

bool matches(const FoundDevice &device, const std::string &filter)
{
	std::istringstream alternatives(filter);
	for (std::string alternative; std::getline(alternatives, alternative, ',');) {
		std::istringstream words(alternative);
		size_t count = 0, matched = 0;
		for (std::string word; words >> word; count++)
			matched += matches_word(device, word);
		if (count > 0 && matched == count)
			return true;
	}
	return false;
}

bool try_lock(const std::string &path)
{
	const int file = open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR | S_IRGRP);
	if (file >= 0 && flock(file, LOCK_EX | LOCK_NB) == 0)
		return true;
	if (const int error = errno; error != EWOULDBLOCK)
		throw std::system_error(error, std::generic_category(), "could not lock " + path);
	close(file);
	return false;
}

} /* namespace */

std::string FoundDevice::summary() const
{
	return description + (is_suitable ? "" : ", which lacks Vulkan 1.3");
}

/* Vulkan 1.3 makes integer dot products mandatory. */
std::vector<FoundDevice> find_devices()
{
	const std::vector<VkPhysicalDevice> handles = physical_devices();
	std::vector<FoundDevice> devices;
	for (const DeviceKind &kind : kDeviceKinds)
		for (VkPhysicalDevice handle : handles) {
			VkPhysicalDeviceProperties properties;
			vkGetPhysicalDeviceProperties(handle, &properties);
			if (properties.deviceType == kind.type)
				devices.push_back({handle, kind.type, std::string(properties.deviceName) + " [" + kind.word + "]",
								   properties.apiVersion >= VK_API_VERSION_1_3});
		}
	if (devices.empty())
		throw std::runtime_error("Vulkan finds no device that this user may open");
	return devices;
}

FoundDevice claim_device(const std::string &filter, const std::string &lock_folder)
{
	const std::vector<FoundDevice> devices = find_devices();
	std::string all, busy;
	for (size_t i = 0; i < devices.size(); i++) {
		all += (i > 0 ? "; " : "") + devices[i].summary();
		if (!devices[i].is_suitable || !matches(devices[i], filter))
			continue;
		if (try_lock(lock_folder + "/vecext-gpu-" + std::to_string(i) + ".lock"))
			return devices[i];
		busy = devices[i].description;
	}
	throw std::runtime_error(busy.empty() ? "no device matches \"" + filter + "\" among " + all
										  : "another build is using " + busy);
}

} /* namespace vecext::gpu */
