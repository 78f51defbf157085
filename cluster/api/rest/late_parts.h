/*
 * late_parts.h: sends a large answer without ever having its whole text.
 *
 * The text of a vector is three times its size. So the encoders write only an outline of such an answer. A mark stands
 * for each payload and for each point's vectors, which are written when the client is ready for them.
 */
#pragma once

#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "base/files/bytes.h"
#include "model/json_writer.h"
#include "model/vector.h"

namespace vecext::api::rest {

class LateParts final : public files::Source {
public:
	using Part = std::variant<const std::string *, const model::NamedVectors *>;

	/* While it lives, write() leaves this thread's parts to `parts`. */
	class Outlining {
	public:
		explicit Outlining(LateParts &parts);
		Outlining(const Outlining &) = delete;
		Outlining &operator=(const Outlining &) = delete;
		~Outlining();
	};

	/* `found` owns all parts. */
	explicit LateParts(std::shared_ptr<const void> found) : found_(std::move(found)) {}

	static void write(model::JsonWriter &out, Part part);

	/* The whole body, with one mark for each part in their order. It comes before next(). */
	void set_outline(std::string outline) { outline_ = std::move(outline); }

	bool next(std::string *block) override;

private:
	const std::shared_ptr<const void> found_;
	std::vector<Part> parts_;
	std::string outline_;
	size_t sent_bytes_ = 0, sent_parts_ = 0;
};

} /* namespace vecext::api::rest */
