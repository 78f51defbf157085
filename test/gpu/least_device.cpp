/* least_device.cpp: a library for LD_PRELOAD. Each device binds only as many buffers as Vulkan 1.3 guarantees. */
#include <dlfcn.h>
#include <vulkan/vulkan.h>

void vkGetPhysicalDeviceProperties(VkPhysicalDevice device, VkPhysicalDeviceProperties *properties)
{
	reinterpret_cast<PFN_vkGetPhysicalDeviceProperties>(dlsym(RTLD_NEXT, __func__))(device, properties);
	properties->limits.maxPerStageDescriptorStorageBuffers = 4;
}
