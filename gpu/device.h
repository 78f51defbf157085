/*
 * device.h: the part of Vulkan that the program needs: buffers, compute shaders and one list of commands.
 *
 * Failures throw std::runtime_error. A process serves one build, so all objects but buffers and their
 * bindings live until it ends.
 */
#pragma once

#include <cstddef>
#include <span>

#include <vulkan/vulkan.h>

namespace vecext::gpu {

/* Every Vulkan device allows these. */
constexpr size_t kMostBufferBytes = size_t{128} << 20;
constexpr uint32_t kMostWorkgroups = 65535;

/* Throws "could not `action`", with the reason. */
void check(VkResult result, const char *action);

class Device {
public:
	/* All shaders have this many storage buffers, and bytes of push constants. */
	Device(VkPhysicalDevice physical, uint32_t buffers, uint32_t constant_bytes);

	/* How much of the device's own memory this process can have now, including what it has. */
	size_t memory_bytes() const;

	VkPipeline compile(std::span<const uint32_t> shader) const;

	/* These record commands. Those after a barrier see what those before it wrote. */
	void copy(VkBuffer from, VkBuffer to, const VkBufferCopy &range);
	void dispatch(VkPipeline shader, VkDescriptorSet binding, const void *constants, uint32_t workgroups);
	void barrier();

	/* Runs the recorded commands, and waits until the host can read their results. */
	void run();

private:
	friend class Buffer;
	friend class Binding;

	void open(VkPhysicalDevice physical, uint32_t family);
	void create_layouts(uint32_t buffers);
	void create_commands(uint32_t family);
	void begin_commands();

	VkPhysicalDevice physical_;
	const uint32_t constant_bytes_;
	VkPhysicalDeviceMemoryProperties memory_ = {};
	VkDevice handle_ = {};
	VkQueue queue_ = {};
	VkDescriptorSetLayout set_layout_ = {};
	VkPipelineLayout pipeline_layout_ = {};
	VkCommandBuffer commands_ = {};
};

class Buffer {
public:
	enum Place { kOnDevice, kOnHost };

	Buffer(const Device &device, Place place, size_t bytes);
	Buffer(const Buffer &) = delete;
	~Buffer();

	operator VkBuffer() const { return handle_; }
	/* Empty for a buffer on the device. */
	std::span<std::byte> bytes() const { return bytes_; }

private:
	VkDevice device_;
	VkBuffer handle_ = {};
	VkDeviceMemory memory_ = {};
	std::span<std::byte> bytes_;
};

/* The buffers that a shader sees, in the order of its bindings. */
class Binding {
public:
	Binding(const Device &device, std::initializer_list<VkBuffer> buffers);
	Binding(const Binding &) = delete;
	~Binding();

	operator VkDescriptorSet() const { return set_; }

private:
	VkDevice device_;
	VkDescriptorPool pool_ = {};
	VkDescriptorSet set_ = {};
};

} /* namespace vecext::gpu */
