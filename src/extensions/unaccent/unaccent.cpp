// The unaccent extension (PostgreSQL manual, F.48): a filtering dictionary that replaces characters by rules.
#include <unordered_map>

#include "common/stop_point.h"
#include "extensions/support/definitions.h"
#include "functions/full_text/dictionaries/templates.h"

namespace aerolith {
namespace {

class UnaccentDictionary final : public fts::Dictionary {
  public:
    /// A line has a source string and an optional replacement. Other lines are ignored, as in PostgreSQL.
    explicit UnaccentDictionary(std::span<const std::string_view> lines) {
        for (std::string_view line : lines) {
            const std::vector<std::string_view> fields = fts::fields_of(line);
            if (fields.empty() || fields.size() > 2) continue;
            rules_.try_emplace(std::string(fields[0]), fields.size() == 2 ? fields[1] : "");
            std::size_t& longest = longest_[static_cast<unsigned char>(fields[0][0])];
            longest = std::max(longest, fields[0].size());
        }
    }

    Result<std::optional<fts::Stems>> lexize(std::string_view word, EvalContext&) const override {
        std::string plain;
        bool is_changed = false;
        while (!word.empty()) {
            stop_point();
            const auto* rule = longest_rule(word);
            plain += rule ? std::string_view(rule->second) : word.substr(0, 1);
            word.remove_prefix(rule ? rule->first.size() : 1);
            is_changed |= rule != nullptr;
        }
        return is_changed ? std::optional(fts::Stems{{std::move(plain)}}) : std::nullopt;
    }
    bool is_filter() const override { return true; }

  private:
    const std::pair<const std::string, std::string>* longest_rule(std::string_view text) const {
        for (std::string key(text.substr(0, longest_[static_cast<unsigned char>(text[0])]));
             !key.empty(); key.pop_back())
            if (const auto found = rules_.find(key); found != rules_.end()) return &*found;
        return nullptr;
    }

    std::unordered_map<std::string, std::string> rules_;
    std::array<std::size_t, 256> longest_{};  // the longest source string for each first byte
};

constexpr std::string_view kStandardAccentRules[] = {
#include "postgresql/unaccent_rules.def"
};

Result<fts::DictionaryPtr> make_unaccent(const fts::DictionaryParts& parts) {
    if (!parts.source.files.empty())
        return fts::DictionaryPtr(std::make_shared<UnaccentDictionary>(parts.lines("rules")));
    static const auto* const standard =
        new fts::DictionaryPtr(std::make_shared<UnaccentDictionary>(kStandardAccentRules));
    return *standard;
}

constexpr fts::TemplateOption kUnaccentOptions[] = {
    {"Rules", true, "rules", "unaccent", "unaccent"}};

Status without_accents(EvalContext& context, std::int32_t dictionary, std::string_view text,
                       std::string& out) {
    const fts::DictionaryPtr rules =
        TRY(context.text_search_dictionary(static_cast<Oid>(dictionary)));
    const std::optional<fts::Stems> stems = TRY(rules->lexize(text, context));
    out += stems && !stems->empty() ? std::string_view(stems->front().text) : text;
    return {};
}

}  // namespace

const fts::Template fts::kUnaccentTemplate{
    "unaccent", 15410, 0, 0, "Unaccent", kUnaccentOptions, make_unaccent, "unaccent"};

BuiltInExtension unaccent_extension() {
    BuiltInExtension extension{"unaccent", "1.1", extension_comment::unaccent};
    extension.functions = {{"unaccent(regdictionary, text) -> text",
                            vectorise<without_accents>,
                            {},
                            NativeFunction::kStable}};
    extension.script = R"(
        CREATE TEXT SEARCH DICTIONARY unaccent (TEMPLATE = unaccent, RULES = 'unaccent');
        CREATE FUNCTION unaccent(text) RETURNS text STABLE PARALLEL SAFE
            RETURN unaccent('unaccent'::regdictionary, $1);)";
    return extension;
}

}  // namespace aerolith
