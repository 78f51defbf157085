/* busy_device.cpp: a library for LD_PRELOAD. It reports that other programs leave 50 MB of each device. */
#include <vulkan/vulkan.h>

VkResult vkEnumerateDeviceExtensionProperties(VkPhysicalDevice, const char *, uint32_t *count,
											  VkExtensionProperties *extensions)
{
	*count = 1;
	if (extensions)
		*extensions = VkExtensionProperties{VK_EXT_MEMORY_BUDGET_EXTENSION_NAME, VK_EXT_MEMORY_BUDGET_SPEC_VERSION};
	return VK_SUCCESS;
}

void vkGetPhysicalDeviceMemoryProperties2(VkPhysicalDevice, VkPhysicalDeviceMemoryProperties2 *memory)
{
	for (VkDeviceSize &bytes : static_cast<VkPhysicalDeviceMemoryBudgetPropertiesEXT *>(memory->pNext)->heapBudget)
		bytes = 50 << 20;
}
