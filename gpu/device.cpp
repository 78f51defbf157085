/* device.cpp: see device.h. */
#include "device.h"

#include <algorithm>
#include <stdexcept>
#include <string>
#include <vector>

namespace vecext::gpu {

namespace {

std::string reason_of(VkResult result)
{
	switch (result) {
	case VK_ERROR_INCOMPATIBLE_DRIVER:
		return "no driver is installed";
	case VK_ERROR_INITIALIZATION_FAILED:
		return "the driver does not start";
	case VK_ERROR_OUT_OF_HOST_MEMORY:
		return "out of memory";
	case VK_ERROR_OUT_OF_DEVICE_MEMORY:
		return "the device is out of memory";
	case VK_ERROR_DEVICE_LOST:
		return "the device was lost";
	default:
		return "Vulkan's error " + std::to_string(result);
	}
}

uint32_t compute_family(VkPhysicalDevice physical)
{
	uint32_t count = 0;
	vkGetPhysicalDeviceQueueFamilyProperties(physical, &count, nullptr);
	std::vector<VkQueueFamilyProperties> families(count);
	vkGetPhysicalDeviceQueueFamilyProperties(physical, &count, families.data());
	for (uint32_t family = 0; family < count; family++)
		if (families[family].queueFlags & VK_QUEUE_COMPUTE_BIT)
			return family;
	throw std::runtime_error("the device runs no compute shaders");
}

/* The host reads uncached memory slowly, so that is its second choice. */
uint32_t memory_type(const VkPhysicalDeviceMemoryProperties &memory, uint32_t allowed, Buffer::Place place)
{
	const bool on_host = place == Buffer::kOnHost;
	const uint32_t needed = on_host ? VK_MEMORY_PROPERTY_HOST_VISIBLE_BIT | VK_MEMORY_PROPERTY_HOST_COHERENT_BIT : 0;
	const uint32_t preferred = on_host ? VK_MEMORY_PROPERTY_HOST_CACHED_BIT : VK_MEMORY_PROPERTY_DEVICE_LOCAL_BIT;
	for (const uint32_t flags : {needed | preferred, needed})
		for (uint32_t type = 0; type < memory.memoryTypeCount; type++)
			if ((allowed >> type & 1) != 0 && (memory.memoryTypes[type].propertyFlags & flags) == flags)
				return type;
	throw std::runtime_error("the device has no suitable kind of memory");
}

bool has_extension(VkPhysicalDevice physical, std::string_view name)
{
	uint32_t count = 0;
	check(vkEnumerateDeviceExtensionProperties(physical, nullptr, &count, nullptr), "list extensions");
	std::vector<VkExtensionProperties> extensions(count);
	check(vkEnumerateDeviceExtensionProperties(physical, nullptr, &count, extensions.data()), "list extensions");
	return std::ranges::any_of(extensions, [name](const auto &extension) { return name == extension.extensionName; });
}

/* Vulkan 1.3 guarantees only four. */
void require_storage_buffers(VkPhysicalDevice physical, uint32_t needed)
{
	VkPhysicalDeviceProperties properties;
	vkGetPhysicalDeviceProperties(physical, &properties);
	if (const uint32_t most = properties.limits.maxPerStageDescriptorStorageBuffers; most < needed)
		throw std::runtime_error("the device gives a shader " + std::to_string(most) + " storage buffers, but " +
								 std::to_string(needed) + " are needed");
}

} /* namespace */

void check(VkResult result, const char *action)
{
	if (result < VK_SUCCESS)
		throw std::runtime_error(std::string("could not ") + action + ": " + reason_of(result));
}

Device::Device(VkPhysicalDevice physical, uint32_t buffers, uint32_t constant_bytes)
	: physical_(physical), constant_bytes_(constant_bytes)
{
	require_storage_buffers(physical, buffers);
	const uint32_t family = compute_family(physical);
	open(physical, family);
	create_layouts(buffers);
	create_commands(family);
	begin_commands();
}

void Device::open(VkPhysicalDevice physical, uint32_t family)
{
	const float priority = 1;
	const VkDeviceQueueCreateInfo queue = {.sType = VK_STRUCTURE_TYPE_DEVICE_QUEUE_CREATE_INFO,
										   .queueFamilyIndex = family,
										   .queueCount = 1,
										   .pQueuePriorities = &priority};
	const VkPhysicalDeviceVulkan13Features features = {.sType = VK_STRUCTURE_TYPE_PHYSICAL_DEVICE_VULKAN_1_3_FEATURES,
													   .shaderIntegerDotProduct = VK_TRUE};
	const VkDeviceCreateInfo info = {.sType = VK_STRUCTURE_TYPE_DEVICE_CREATE_INFO,
									 .pNext = &features,
									 .queueCreateInfoCount = 1,
									 .pQueueCreateInfos = &queue};
	check(vkCreateDevice(physical, &info, nullptr, &handle_), "open the device");
	vkGetDeviceQueue(handle_, family, 0, &queue_);
	vkGetPhysicalDeviceMemoryProperties(physical, &memory_);
}

void Device::create_layouts(uint32_t buffers)
{
	std::vector<VkDescriptorSetLayoutBinding> bindings(buffers);
	for (uint32_t i = 0; i < buffers; i++)
		bindings[i] = {i, VK_DESCRIPTOR_TYPE_STORAGE_BUFFER, 1, VK_SHADER_STAGE_COMPUTE_BIT};
	const VkDescriptorSetLayoutCreateInfo set = {.sType = VK_STRUCTURE_TYPE_DESCRIPTOR_SET_LAYOUT_CREATE_INFO,
												 .bindingCount = buffers,
												 .pBindings = bindings.data()};
	check(vkCreateDescriptorSetLayout(handle_, &set, nullptr, &set_layout_), "describe the buffers");
	const VkPushConstantRange constants = {VK_SHADER_STAGE_COMPUTE_BIT, 0, constant_bytes_};
	const VkPipelineLayoutCreateInfo pipeline = {.sType = VK_STRUCTURE_TYPE_PIPELINE_LAYOUT_CREATE_INFO,
												 .setLayoutCount = 1,
												 .pSetLayouts = &set_layout_,
												 .pushConstantRangeCount = 1,
												 .pPushConstantRanges = &constants};
	check(vkCreatePipelineLayout(handle_, &pipeline, nullptr, &pipeline_layout_), "describe the shaders");
}

void Device::create_commands(uint32_t family)
{
	const VkCommandPoolCreateInfo pool = {.sType = VK_STRUCTURE_TYPE_COMMAND_POOL_CREATE_INFO,
										  .flags = VK_COMMAND_POOL_CREATE_RESET_COMMAND_BUFFER_BIT,
										  .queueFamilyIndex = family};
	VkCommandBufferAllocateInfo info = {.sType = VK_STRUCTURE_TYPE_COMMAND_BUFFER_ALLOCATE_INFO,
										.commandBufferCount = 1};
	check(vkCreateCommandPool(handle_, &pool, nullptr, &info.commandPool), "create a command pool");
	check(vkAllocateCommandBuffers(handle_, &info, &commands_), "create a command buffer");
}

void Device::begin_commands()
{
	const VkCommandBufferBeginInfo info = {.sType = VK_STRUCTURE_TYPE_COMMAND_BUFFER_BEGIN_INFO,
										   .flags = VK_COMMAND_BUFFER_USAGE_ONE_TIME_SUBMIT_BIT};
	check(vkBeginCommandBuffer(commands_, &info), "record commands");
}

size_t Device::memory_bytes() const
{
	const uint32_t heap = memory_.memoryTypes[memory_type(memory_, ~0U, Buffer::kOnDevice)].heapIndex;
	if (!has_extension(physical_, VK_EXT_MEMORY_BUDGET_EXTENSION_NAME))
		return memory_.memoryHeaps[heap].size;
	VkPhysicalDeviceMemoryBudgetPropertiesEXT budget = {
		.sType = VK_STRUCTURE_TYPE_PHYSICAL_DEVICE_MEMORY_BUDGET_PROPERTIES_EXT};
	VkPhysicalDeviceMemoryProperties2 memory = {.sType = VK_STRUCTURE_TYPE_PHYSICAL_DEVICE_MEMORY_PROPERTIES_2,
												.pNext = &budget};
	vkGetPhysicalDeviceMemoryProperties2(physical_, &memory);
	return budget.heapBudget[heap];
}

VkPipeline Device::compile(std::span<const uint32_t> shader) const
{
	const VkShaderModuleCreateInfo code = {
		.sType = VK_STRUCTURE_TYPE_SHADER_MODULE_CREATE_INFO, .codeSize = shader.size_bytes(), .pCode = shader.data()};
	VkPipelineShaderStageCreateInfo stage = {.sType = VK_STRUCTURE_TYPE_PIPELINE_SHADER_STAGE_CREATE_INFO,
											 .stage = VK_SHADER_STAGE_COMPUTE_BIT,
											 .pName = "main"};
	check(vkCreateShaderModule(handle_, &code, nullptr, &stage.module), "load a shader");
	const VkComputePipelineCreateInfo info = {
		.sType = VK_STRUCTURE_TYPE_COMPUTE_PIPELINE_CREATE_INFO, .stage = stage, .layout = pipeline_layout_};
	VkPipeline pipeline = {};
	check(vkCreateComputePipelines(handle_, {}, 1, &info, nullptr, &pipeline), "compile a shader");
	return pipeline;
}

void Device::copy(VkBuffer from, VkBuffer to, const VkBufferCopy &range)
{
	if (range.size > 0)
		vkCmdCopyBuffer(commands_, from, to, 1, &range);
}

void Device::dispatch(VkPipeline shader, VkDescriptorSet binding, const void *constants, uint32_t workgroups)
{
	vkCmdBindPipeline(commands_, VK_PIPELINE_BIND_POINT_COMPUTE, shader);
	vkCmdBindDescriptorSets(commands_, VK_PIPELINE_BIND_POINT_COMPUTE, pipeline_layout_, 0, 1, &binding, 0, nullptr);
	vkCmdPushConstants(commands_, pipeline_layout_, VK_SHADER_STAGE_COMPUTE_BIT, 0, constant_bytes_, constants);
	vkCmdDispatch(commands_, workgroups, 1, 1);
}

void Device::barrier()
{
	constexpr VkPipelineStageFlags kStages = VK_PIPELINE_STAGE_TRANSFER_BIT | VK_PIPELINE_STAGE_COMPUTE_SHADER_BIT;
	constexpr VkAccessFlags kWrites = VK_ACCESS_TRANSFER_WRITE_BIT | VK_ACCESS_SHADER_WRITE_BIT;
	const VkMemoryBarrier memory = {.sType = VK_STRUCTURE_TYPE_MEMORY_BARRIER,
									.srcAccessMask = kWrites,
									.dstAccessMask = kWrites | VK_ACCESS_SHADER_READ_BIT | VK_ACCESS_HOST_READ_BIT};
	vkCmdPipelineBarrier(commands_, kStages, kStages | VK_PIPELINE_STAGE_HOST_BIT, 0, 1, &memory, 0, nullptr, 0,
						 nullptr);
}

void Device::run()
{
	barrier();
	check(vkEndCommandBuffer(commands_), "record commands");
	const VkSubmitInfo info = {
		.sType = VK_STRUCTURE_TYPE_SUBMIT_INFO, .commandBufferCount = 1, .pCommandBuffers = &commands_};
	check(vkQueueSubmit(queue_, 1, &info, {}), "submit commands");
	check(vkQueueWaitIdle(queue_), "run commands");
	begin_commands();
}

Buffer::Buffer(const Device &device, Place place, size_t bytes) : device_(device.handle_)
{
	constexpr VkBufferUsageFlags kUsage =
		VK_BUFFER_USAGE_STORAGE_BUFFER_BIT | VK_BUFFER_USAGE_TRANSFER_SRC_BIT | VK_BUFFER_USAGE_TRANSFER_DST_BIT;
	const VkBufferCreateInfo info = {.sType = VK_STRUCTURE_TYPE_BUFFER_CREATE_INFO, .size = bytes, .usage = kUsage};
	check(vkCreateBuffer(device_, &info, nullptr, &handle_), "create a buffer");
	VkMemoryRequirements needs;
	vkGetBufferMemoryRequirements(device_, handle_, &needs);
	const VkMemoryAllocateInfo allocation = {.sType = VK_STRUCTURE_TYPE_MEMORY_ALLOCATE_INFO,
											 .allocationSize = needs.size,
											 .memoryTypeIndex =
												 memory_type(device.memory_, needs.memoryTypeBits, place)};
	check(vkAllocateMemory(device_, &allocation, nullptr, &memory_), "allocate a buffer");
	check(vkBindBufferMemory(device_, handle_, memory_, 0), "allocate a buffer");
	if (place == kOnHost) {
		void *mapping = nullptr;
		check(vkMapMemory(device_, memory_, 0, bytes, 0, &mapping), "map a buffer");
		bytes_ = {static_cast<std::byte *>(mapping), bytes};
	}
}

Buffer::~Buffer()
{
	vkDestroyBuffer(device_, handle_, nullptr);
	vkFreeMemory(device_, memory_, nullptr);
}

Binding::Binding(const Device &device, std::initializer_list<VkBuffer> buffers) : device_(device.handle_)
{
	const VkDescriptorPoolSize size = {VK_DESCRIPTOR_TYPE_STORAGE_BUFFER, static_cast<uint32_t>(buffers.size())};
	const VkDescriptorPoolCreateInfo pool = {
		.sType = VK_STRUCTURE_TYPE_DESCRIPTOR_POOL_CREATE_INFO, .maxSets = 1, .poolSizeCount = 1, .pPoolSizes = &size};
	check(vkCreateDescriptorPool(device_, &pool, nullptr, &pool_), "bind buffers");
	const VkDescriptorSetAllocateInfo set = {.sType = VK_STRUCTURE_TYPE_DESCRIPTOR_SET_ALLOCATE_INFO,
											 .descriptorPool = pool_,
											 .descriptorSetCount = 1,
											 .pSetLayouts = &device.set_layout_};
	check(vkAllocateDescriptorSets(device_, &set, &set_), "bind buffers");
	for (uint32_t number = 0; VkBuffer buffer : buffers) {
		const VkDescriptorBufferInfo whole = {buffer, 0, VK_WHOLE_SIZE};
		const VkWriteDescriptorSet write = {.sType = VK_STRUCTURE_TYPE_WRITE_DESCRIPTOR_SET,
											.dstSet = set_,
											.dstBinding = number++,
											.descriptorCount = 1,
											.descriptorType = size.type,
											.pBufferInfo = &whole};
		vkUpdateDescriptorSets(device_, 1, &write, 0, nullptr);
	}
}

Binding::~Binding()
{
	vkDestroyDescriptorPool(device_, pool_, nullptr);
}

} /* namespace vecext::gpu */
