#include "types/text/collation.h"

#include "types/text/utf8.h"

#include <unicode/coll.h>

#include <charconv>
#include <map>
#include <mutex>
#include <unordered_map>

namespace aerolith {
namespace {

std::vector<Collation> list_collations() {
    std::vector<Collation> all{{100, "default", "", 'd'}, {950, "C"}, {951, "POSIX"}};
    Oid next = 7000;
    const auto add = [&](std::string name, std::string locale, char provider) {
        all.push_back({next++, std::move(name), std::move(locale), provider});
    };
    for (const char* name : {"ucs_basic", "C.utf8"}) add(name, "", 'c');
    add("und-x-icu", "und", 'i');
    std::int32_t count = 0;
    const icu::Locale* locales = icu::Locale::getAvailableLocales(count);
    for (const icu::Locale& locale : std::span(locales, static_cast<std::size_t>(count))) {
        UErrorCode status = U_ZERO_ERROR;
        const std::string tag = locale.toLanguageTag<std::string>(status), name = locale.getName();
        add(tag + "-x-icu", tag, 'i');
        if (name.size() != 5 || name[2] != '_') continue;
        add(name, tag, 'c');
        add(name + ".utf8", tag, 'c');
    }
    return all;
}

/// Returns the cached collator, or nullptr if ICU cannot create it.
const icu::Collator* collator_of(const Collation& collation) {
    static std::mutex mutex;
    static auto* made = new std::map<std::string, std::unique_ptr<icu::Collator>>;
    const std::lock_guard lock(mutex);
    std::unique_ptr<icu::Collator>& collator = (*made)[collation.locale];
    UErrorCode status = U_ZERO_ERROR;
    if (!collator)
        collator.reset(icu::Collator::createInstance(
            icu::Locale::forLanguageTag(collation.locale, status), status));
    return collator.get();
}

}  // namespace

std::span<const Collation> all_collations() {
    static const auto* all = new std::vector<Collation>(list_collations());
    return *all;
}

const Collation* find_built_in_collation(std::string_view name) {
    if (name.empty()) return nullptr;
    static const auto* by_name = [] {
        auto* all = new std::unordered_map<std::string_view, const Collation*>;
        for (const Collation& collation : all_collations())
            all->emplace(collation.name, &collation);
        return all;
    }();
    const auto found = by_name->find(name);
    return found == by_name->end() ? nullptr : found->second;
}

Oid user_collation_oid(std::string_view key) {
    Oid oid = kInvalidOid;
    std::from_chars(key.data(), key.data() + key.size(), oid);
    return oid;
}

const Collation* find_collation(std::string_view key) {
    const Oid oid = user_collation_oid(key);
    if (oid == kInvalidOid) return find_built_in_collation(key);
    static std::mutex mutex;
    static auto* known = new std::map<std::string, Collation, std::less<>>;
    const std::lock_guard lock(mutex);
    if (const auto found = known->find(key); found != known->end()) return &found->second;
    const std::string_view locale = key.substr(key.rfind(':') + 1);
    Collation collation{oid, std::string(key), std::string(locale), 'i'};
    if (key.find(":libc:") != key.npos) {
        const Collation* model = find_built_in_collation(locale);
        if (!model) return nullptr;
        collation.locale = model->locale;
        collation.provider = 'c';
    }
    return &known->emplace(key, std::move(collation)).first->second;
}

Result<std::string> collation_rules(char provider, const std::string& locale) {
    if (provider == 'c') {
        const std::size_t dot = locale.find('.');
        const bool is_utf8 = dot != locale.npos && is_utf8_name(locale.substr(dot + 1));
        const Collation* model = find_built_in_collation(is_utf8 ? locale.substr(0, dot) + ".utf8"
                                                         : locale == "POSIX" ? "C"
                                                                             : locale);
        if (model && model->provider == 'c') return "libc:" + model->name;
        return error(SqlState::kInvalidParameterValue,
                     "could not create locale \"{}\": No such file or directory", locale);
    }
    UErrorCode status = U_ILLEGAL_ARGUMENT_ERROR;
    if (locale.size() < ULOC_FULLNAME_CAPACITY && is_ascii(locale)) {
        status = U_ZERO_ERROR;
        const auto tag = icu::Locale(locale.c_str()).toLanguageTag<std::string>(status);
        const std::unique_ptr<icu::Collator> collator(
            icu::Collator::createInstance(icu::Locale::forLanguageTag(tag, status), status));
        if (collator && U_SUCCESS(status)) return "icu:" + tag;
    }
    return error(SqlState::kInvalidParameterValue, "could not open collator for locale \"{}\": {}",
                 locale, u_errorName(status));
}

Status append_binary_sort_key(const Collation& collation, std::string_view text, std::string& out) {
    const icu::Collator* collator = collator_of(collation);
    if (!collator)
        return error(SqlState::kInvalidParameterValue, "could not open collator for locale \"{}\"",
                     collation.locale);
    const auto wide = icu::UnicodeString::fromUTF8(text);
    std::vector<std::uint8_t> key(2 * text.size() + 16);
    const auto fill = [&] {
        return static_cast<std::size_t>(collator->getSortKey(
            wide, key.data(),
            static_cast<std::int32_t>(std::min<std::size_t>(key.size(), INT32_MAX))));
    };
    const std::size_t size = fill(), room = key.size();
    if (size == 0) return Error(SqlState::kProgramLimitExceeded, "text is too long to be collated");
    key.resize(size);
    if (size > room) fill();
    out.append(key.begin(), key.end());
    return {};
}

Status append_sort_key(const Collation& collation, std::string_view text, std::string& out) {
    std::string key;
    TRY(append_binary_sort_key(collation, text, key));
    for (const unsigned char byte : key)
        out += {static_cast<char>('a' + (byte >> 4)), static_cast<char>('a' + (byte & 15))};
    return {};
}

std::string collation_version(const Collation& collation) {
    const icu::Collator* collator = collator_of(collation);
    if (!collator) return {};
    UVersionInfo version;
    collator->getVersion(version);
    return fmt::format("{}.{}.{}.{}", version[0], version[1], version[2], version[3]);
}

}  // namespace aerolith
