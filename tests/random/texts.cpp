// random_texts <binary> [first seed] [statements] [differences to find]: see README.md.
#include "twins.h"

using namespace aerolith::testing;

namespace {

using Words = std::vector<std::string>;

/// Statements of full text search.
class TextSource {
  public:
    explicit TextSource(Choices& choices) : choices_(choices) {}

    std::string statement() {
        static const Words kShapes = {
            "to_tsvector('%c', '%t')",
            "'%v'::tsvector @@ '%q'",
            "to_tsquery('english', '%q')",
            "websearch_to_tsquery('english', '%s')",
            "phraseto_tsquery('%c', '%t')",
            "'%v'::tsvector || '%v'",
            "tsvector_cmp('%v', '%v') > 0",
            "tsquery_cmp('%q', '%q') > 0",
            "ts_rank('%v', '%d', %n)",
            "ts_rank_cd(to_tsvector('english', '%s'), '%d', %n)",
            "ts_headline('english', '%s %s', '%d'::tsquery, 'MinWords=3, MaxWords=6')",
            "ts_headline('english', '%s %s', '%d'::tsquery, 'MinWords=3, MaxWords=6, "
            "MaxFragments=2')"};
        return "SELECT " + filled(choices_.one_of(kShapes));
    }

  private:
    std::string filled(const std::string& shape) {
        return fill_shape(shape, [this](char kind) { return part(kind); });
    }
    std::string one(const Words& shapes) { return filled(choices_.one_of(shapes)); }
    std::string several(const Words& shapes) {
        std::string text;
        for (auto count = choices_.below(12); count > 0; --count) text += one(shapes);
        return text;
    }
    std::string part(char kind) {
        switch (kind) {
            case 'c':
                return one({"simple", "english", "german", "russian"});
            case 'n':
                return std::to_string(choices_.below(64));
            case 'p':
                return std::to_string(1 + choices_.below(6)) + one({"", "", "A", "B"});
            case 'w':
                return one({"iron", "stone", "sky", "the", "st"});
            case 'o':
                return one({" & ", " | ", " <-> ", " <2> "});
            case 'v':
                return several({"%w:%p ", "%w:%p,%p ", "%w:%p ", "%w "});
            case 'd':
                return one({"iron", "iron%ostone", "sky%oiron%ost:*"});  // each word once
            case 'q':
                return ++operands_ > 8 ? "sky"
                                       : one({"%w", "%w:A", "%w:*", "!%q", "%q%o%q", "(%q%o%q)"});
            case 's':
                return several({"%w ", "%w ", "falling ", "or ", "\"", " -", "12, ", "far-off "});
            default:
                return several({"a",   "Stones", "org", "é", "дома", "e", "1", "20",
                                " ",   ".",      ".",   "-", "/",    "_", "@", ":",
                                "://", "+",      "~",   "&", ";",    "<", ">", "#"});
        }
    }

    Choices& choices_;
    int operands_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
    constexpr int kMinComparedPercent = 95;
    return run_twins(argc, argv, 10000, kMinComparedPercent, [](Twins&) {
        return [](Choices& choices) { return TextSource(choices).statement(); };
    });
}
