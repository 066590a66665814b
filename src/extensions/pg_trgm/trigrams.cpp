#include "extensions/pg_trgm/trigrams.h"

#include <unicode/uchar.h>

#include "common/stop_point.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// A sliding window of three characters over a string.
class TrigramWindow {
  public:
    explicit TrigramWindow(const TrigramVisitor& visit) : visit_(visit) {}

    void add(char32_t character) {
        work_.add();
        const UChar32 lower = u_tolower(static_cast<UChar32>(character));
        if (!u_isalnum(lower)) return end_word();
        slide(static_cast<char32_t>(lower));
        is_in_word_ = true;
    }
    void end_word() {
        if (std::exchange(is_in_word_, false)) slide(' ');
        window_ = "  ";
        characters_ = 2;
    }
    /// Handles a wildcard: no trigram can span the unknown characters.
    void skip() {
        is_in_word_ = false;
        window_.clear();
        characters_ = 0;
    }

  private:
    void slide(char32_t character) {
        append_character(character, window_);
        if (++characters_ < 3) return;
        visit_(window_);
        window_.erase(0, utf8_length(window_[0]));
        characters_ = 2;
    }

    const TrigramVisitor& visit_;
    std::string window_ = "  ";
    int characters_ = 2;
    bool is_in_word_ = false;
    WorkCounter work_;
};

}  // namespace

void each_trigram(std::string_view text, const TrigramVisitor& visit) {
    TrigramWindow window(visit);
    for (std::size_t at = 0; at < text.size();) window.add(next_character(text, at));
    window.end_word();
}

void each_pattern_trigram(std::string_view pattern, const TrigramVisitor& visit) {
    TrigramWindow window(visit);
    for (std::size_t at = 0; at < pattern.size();) {
        const char32_t character = next_character(pattern, at);
        if (character == '\\' && at < pattern.size())
            window.add(next_character(pattern, at));
        else if (character == '%' || character == '_' || character == '\\')
            window.skip();
        else
            window.add(character);
    }
    window.end_word();
}

}  // namespace aerolith
