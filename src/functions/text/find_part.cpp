#include <cstring>

#include "common/stop_point.h"
#include "functions/text/text_functions.h"

namespace aerolith {

std::size_t find_part(std::string_view text, std::string_view part, std::size_t from) {
    constexpr std::size_t kWindow = 4 << 20, kShortPart = 64;
    if (part.empty() || from >= text.size()) return text.find(part, from);
    while (true) {
        // Extend the window so that it contains every match that starts in its first kWindow bytes.
        std::string_view window = text.substr(from, kWindow + part.size() - 1);
        if (part.size() <= kShortPart) {
            if (std::size_t at = window.find(part); at != window.npos) return from + at;
        } else if (const void* at =
                       memmem(window.data(), window.size(), part.data(), part.size())) {
            return static_cast<std::size_t>(static_cast<const char*>(at) - text.data());
        }
        if (from + window.size() == text.size()) return text.npos;
        from += kWindow;
        stop_point();
    }
}

}  // namespace aerolith
