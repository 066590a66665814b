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
[[gnu::noinline]] Result<std::shared_ptr<const Template>> cached_template(std::string_view text,
                                                                          Parse parse) {
    constexpr std::size_t kEntries = 8, kMaxTextBytes = 128;
    struct Entry {
        std::string text;  // the template may point into it
        Template parsed;
    };
    struct Cache {
        std::array<std::shared_ptr<Entry>, kEntries> entries;
        std::size_t next = 0;
    };
    thread_local Cache cache;
    for (const std::shared_ptr<Entry>& entry : cache.entries)
        if (entry && entry->text == text)
            return std::shared_ptr<const Template>(entry, &entry->parsed);
    const auto entry = std::make_shared<Entry>();
    entry->text = text;
    entry->parsed = TRY(Result<Template>(parse(entry->text)));
    if (text.size() <= kMaxTextBytes) cache.entries[cache.next++ % kEntries] = entry;
    return std::shared_ptr<const Template>(entry, &entry->parsed);
}

}  // namespace aerolith
