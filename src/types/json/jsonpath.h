#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// The input and output functions of jsonpath. They need a grammar and regular expressions, which are in layers above
/// `types`, so the `functions` layer registers them when it builds its function registry.
struct JsonPathLanguage {
    /// Parses the text of a path and appends its storage format to `bytes`.
    Status (*read)(std::string_view text, std::string& bytes);
    void (*print)(std::string_view bytes, std::string& out);
};
/// Registers the jsonpath implementation. Must be called before any jsonpath value is parsed or printed. Keeps the
/// pointer.
void register_json_path_language(const JsonPathLanguage* language);

}  // namespace aerolith
