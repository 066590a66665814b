// The dict_int extension (PostgreSQL manual, F.13): a dictionary that limits the length of integers.

#include "common/number_spelling.h"
#include "extensions/support/definitions.h"
#include "functions/full_text/dictionaries/templates.h"

namespace aerolith {
namespace {

struct IntegerDictionary final : fts::Dictionary {
    Result<std::optional<fts::Stems>> lexize(std::string_view word, EvalContext&) const override {
        if (drops_sign && (word.starts_with('+') || word.starts_with('-'))) word.remove_prefix(1);
        const auto length = static_cast<std::size_t>(max_length);
        if (rejects_long && word.size() > length) return std::optional(fts::Stems());
        // Never splits a UTF-8 character.
        std::size_t end = std::min(length, word.size());
        while (end < word.size() && (word[end] & 0xC0) == 0x80) ++end;
        return std::optional(fts::Stems{{std::string(word.substr(0, end))}});
    }

    int max_length = 6;
    bool rejects_long = false, drops_sign = false;
};

Result<fts::DictionaryPtr> make_integer_dictionary(const fts::DictionaryParts& parts) {
    auto dictionary = std::make_shared<IntegerDictionary>();
    if (const auto* option = parts.option("maxlen")) {
        dictionary->max_length = number_or_zero<int>(option->value);
        if (dictionary->max_length < 1)
            return Error(SqlState::kInvalidParameterValue, "maxlen value has to be >= 1");
    }
    dictionary->rejects_long = TRY(parts.truth("rejectlong", false));
    dictionary->drops_sign = TRY(parts.truth("absval", false));
    return fts::DictionaryPtr(std::move(dictionary));
}

constexpr fts::TemplateOption kIntegerOptions[] = {{"MaxLen"}, {"RejectLong"}, {"AbsVal"}};

}  // namespace

const fts::Template fts::kIntegerTemplate{
    "intdict_template",      15411,     0, 0, "intdict", kIntegerOptions,
    make_integer_dictionary, "dict_int"};

BuiltInExtension dict_int_extension() {
    BuiltInExtension extension{"dict_int", "1.0", "text search dictionary template for integers"};
    extension.script = "CREATE TEXT SEARCH DICTIONARY intdict (TEMPLATE = intdict_template);";
    return extension;
}

}  // namespace aerolith
