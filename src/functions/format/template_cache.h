#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// Returns `parse(text)`, where `parse` returns a Template or a Result of one. Each thread keeps its
/// last few short templates, so that a statement parses its constant templates once.
template <class Template, class Parse>
Result<std::shared_ptr<const Template>> cached_template(std::string_view text, Parse parse) {
    constexpr std::size_t kEntries = 8, kMaxTextBytes = 128;
    struct Cache {
        std::array<std::pair<std::string, std::shared_ptr<const Template>>, kEntries> entries;
        std::size_t next = 0;
    };
    if (text.size() > kMaxTextBytes)
        return std::make_shared<const Template>(TRY(Result<Template>(parse(text))));
    thread_local Cache cache;
    for (const auto& [known, parsed] : cache.entries)
        if (parsed && known == text) return parsed;
    auto parsed = std::make_shared<const Template>(TRY(Result<Template>(parse(text))));
    cache.entries[cache.next++ % kEntries] = {std::string(text), parsed};
    return parsed;
}

}  // namespace aerolith
