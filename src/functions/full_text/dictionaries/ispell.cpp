// The Ispell dictionary template: reduces an inflected form to its base words, and splits compound words.
#include <deque>

#include "functions/full_text/dictionaries/lexicon.h"
#include "functions/full_text/dictionaries/templates.h"

namespace aerolith::fts {
namespace {

constexpr std::size_t kMaxVariants = 1024;

/// Enumerates the ways to split a compound word. It must find the same splits as PostgreSQL in the same order, so that
/// searches on restored dumps give the same results. Each branch takes the shortest fitting word as its next part, and
/// forks other branches to look for longer words and for words with a linking affix.
class CompoundSplitter {
  public:
    /// All parts but the last are words of the lexicon.
    using Parts = std::vector<std::string>;

    CompoundSplitter(const Lexicon& lexicon, std::string_view word, EvalContext& context)
        : lexicon_(lexicon), word_(word), context_(context) {}

    Result<std::deque<Parts>> split() {
        TRY(follow({}, 0, 0, 0));
        return std::move(ways_);
    }

  private:
    struct Way {
        Parts& parts;
        std::size_t start;         // start of the current part
        std::size_t shortest_end;  // minimum end offset of the current part
        std::vector<bool> has_joint_before;
    };

    Status follow(Parts parts, std::size_t start, std::size_t at, std::size_t shortest_end) {
        if (ways_.size() >= kMaxVariants) return {};
        Way way{ways_.emplace_back(std::move(parts)), start, shortest_end,
                std::vector<bool>(word_.size() + 1)};
        for (bool may_be_word = true; at < word_.size(); ++at) {
            if (at > way.start) TRY(try_joints(way, at, may_be_word));
            if (!may_be_word) break;
            const std::string_view part = word_.substr(way.start, at + 1 - way.start);
            may_be_word = lexicon_.begins_longer_word(part);
            if (at < way.shortest_end || way.has_joint_before[at + 1] ||
                !lexicon_.is_part(part, way.start == 0 ? kAtBeginning : place_of(at)))
                continue;
            if (at + 1 == word_.size()) break;
            TRY(follow(way.parts, way.start, at, at + 1));
            way.parts.emplace_back(part);
            way.start = at + 1;
            may_be_word = true;
        }
        way.parts.emplace_back(word_.substr(way.start));
        return {};
    }

    /// If `is_here` is set, the linking affix must begin at `at`. Otherwise it may begin anywhere from `at` on.
    Status try_joints(Way& way, std::size_t at, bool is_here) {
        const std::string_view rest = word_.substr(at);
        for (const Affix* joint : lexicon_.linking_affixes()) {
            const std::size_t found = rest.find(joint->add);
            if (rest.size() <= joint->add.size() || (is_here ? found != 0 : found == rest.npos))
                continue;
            const std::size_t end = joint->is_suffix ? at + found + joint->add.size() : at;
            if (way.has_joint_before[end] || at + end - way.start <= way.shortest_end) continue;
            const Parts words = TRY(lexicon_.words_of(word_.substr(way.start, end - way.start),
                                                      place_of(at), context_));
            if (words.empty()) continue;
            way.has_joint_before[end] = true;
            Parts parts = way.parts;
            parts.insert(parts.end(), words.begin(), words.end());
            TRY(follow(std::move(parts), end, end, end + 1));
        }
        return {};
    }

    unsigned place_of(std::size_t at) const { return at + 1 == word_.size() ? kAtEnd : kInMiddle; }

    const Lexicon& lexicon_;
    const std::string_view word_;
    EvalContext& context_;
    std::deque<Parts> ways_;
};

struct IspellDictionary final : Dictionary {
    Result<std::optional<Stems>> lexize(std::string_view form,
                                        EvalContext& context) const override {
        // Bounds the recursion, which goes one level deeper with each part.
        constexpr std::size_t kLongestCompound = 256;
        const std::string lower = in_lower_case(form);
        Stems stems;
        int variant = 0;
        for (std::string& word : TRY(lexicon->words_of(lower, 0, context)))
            stems.push_back({std::move(word), ++variant});
        std::deque<CompoundSplitter::Parts> ways;
        if (lexicon->has_compounds() && lower.size() <= kLongestCompound)
            ways = TRY(CompoundSplitter(*lexicon, lower, context).split());
        for (CompoundSplitter::Parts& parts : ways) {
            if (parts.size() < 2) continue;
            for (std::string& last : TRY(lexicon->words_of(parts.back(), kAtEnd, context))) {
                parts.back() = std::move(last);
                ++variant;
                for (const std::string& part : parts) stems.push_back({part, variant});
            }
        }
        if (stems.empty()) return std::optional<Stems>();
        if (stems.size() >= kMaxVariants) stems.resize(kMaxVariants - 1);
        auto is_stop_word = [&](const Stem& stem) { return stop_words.contains(stem.text); };
        stems.erase(std::remove_if(stems.begin(), stems.end(), is_stop_word), stems.end());
        return std::optional(std::move(stems));
    }

    std::unique_ptr<const Lexicon> lexicon;
    std::unordered_set<std::string> stop_words;
};

Result<DictionaryPtr> make_ispell(const DictionaryParts& parts) {
    auto dictionary = std::make_shared<IspellDictionary>();
    AffixFile affixes = TRY(AffixFile::read(parts.lines("affix")));
    dictionary->lexicon = TRY(Lexicon::read(std::move(affixes), parts.lines("dict")));
    dictionary->stop_words = parts.stop_words();
    return DictionaryPtr(std::move(dictionary));
}

constexpr TemplateOption kIspellOptions[] = {{"AffFile", true, "affix", "affix"},
                                             {"DictFile", true, "dict", "dictionary"},
                                             {"StopWords", false, "stop", "stop-word"}};

}  // namespace

const Template kIspellTemplate{"ispell", 3733, 3731, 3732, "Ispell", kIspellOptions, make_ispell};

}  // namespace aerolith::fts
