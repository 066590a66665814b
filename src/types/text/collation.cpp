#include "types/text/collation.h"

#include <unicode/tblcoll.h>

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <map>
#include <mutex>
#include <unordered_map>

#include "common/number_spelling.h"
#include "types/text/database_encoding.h"
#include "types/text/icu_limits.h"
#include "types/text/libc_locale.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

// The options that may follow the locale in the result of collation_rules(), in this order.
constexpr std::string_view kAsciiCaseOption = ";ascii", kSimpleCaseOption = ";simple",
                           kNondeterministicOption = ";nondeterministic",
                           kEncodingOption = ";encoding=";

std::vector<Collation> list_collations() {
    using enum CaseMapping;
    std::vector<Collation> all{
        {100, "default", "", 'd'},       {950, "C", "", 'c', kAscii},
        {951, "POSIX", "", 'c', kAscii}, {963, "unicode", "und", 'i', kFull},
        {811, "pg_c_utf8", "", 'b'},     {6411, "pg_unicode_fast", "", 'b', kFull}};
    Oid next = 7000;
    const auto add = [&](std::string name, std::string locale, char provider, CaseMapping mapping) {
        all.push_back({next++, std::move(name), std::move(locale), provider, mapping});
    };
    add("ucs_basic", "", 'c', kAscii);
    add("C.utf8", "", 'c', kSimple);
    add("und-x-icu", "und", 'i', kFull);
    std::int32_t count = 0;
    const icu::Locale* locales = icu::Locale::getAvailableLocales(count);
    for (const icu::Locale& locale : std::span(locales, static_cast<std::size_t>(count))) {
        UErrorCode status = U_ZERO_ERROR;
        const std::string tag = locale.toLanguageTag<std::string>(status), name = locale.getName();
        add(tag + "-x-icu", tag, 'i', kFull);
        if (name.size() != 5 || name[2] != '_') continue;
        add(name, tag, 'c', kSimple);
        add(name + ".utf8", tag, 'c', kSimple);
    }
    return all;
}

/// Appends two letters from a to p for each byte, which keeps the order of the bytes.
void append_as_letters(std::string_view bytes, std::string& out) {
    std::size_t at = out.size();
    out.resize(at + 2 * bytes.size());
    for (const char byte : bytes) {
        out[at++] = static_cast<char>('a' + (static_cast<unsigned char>(byte) >> 4));
        out[at++] = static_cast<char>('a' + (byte & 15));
    }
}

std::string bytes_of_letters(std::string_view letters) {
    std::string bytes;
    for (std::size_t at = 0; at + 1 < letters.size(); at += 2)
        bytes += static_cast<char>((letters[at] - 'a') << 4 | (letters[at + 1] - 'a'));
    return bytes;
}

/// Decodes a key that has the rules of collation_rules() after its first colon.
Collation collation_of_key(std::string_view key) {
    Collation collation{user_collation_oid(key), std::string(key), {}};
    const std::string_view rules = key.substr(key.find(':') + 1);
    const std::string_view name = rules.substr(0, rules.find(';')).substr(rules.find(':') + 1);
    const auto has = [&](std::string_view option) { return rules.find(option) != rules.npos; };
    collation.provider = rules.starts_with("icu:") ? 'i' : rules.starts_with("libc:") ? 'c' : 'b';
    if (collation.provider == 'i') {
        collation.locale = name;
    } else if (name.find('_') != name.npos && collation.provider == 'c') {
        collation.locale = name.substr(0, name.find('.'));
        std::ranges::replace(collation.locale, '_', '-');
    }
    if (collation.provider == 'i' || name == "PG_UNICODE_FAST")
        collation.case_mapping = CaseMapping::kFull;
    else if (has(kAsciiCaseOption) || (name == "C" && !has(kSimpleCaseOption)))
        collation.case_mapping = CaseMapping::kAscii;
    collation.is_deterministic = !has(kNondeterministicOption);
    if (has(kTailoringPrefix))
        collation.tailoring = bytes_of_letters(rules.substr(rules.rfind('=') + 1));
    if (const Encoding* encoding =
            has(kEncodingOption) ? find_encoding(rules.substr(rules.rfind('=') + 1)) : nullptr) {
        collation.encoding = static_cast<std::uint8_t>(encoding->number);
        if (collation.locale.empty()) collation.locale = "C";
    }
    return collation;
}

std::unique_ptr<icu::Collator> open_collator(const std::string& tag, std::string_view tailoring,
                                             UErrorCode& status) {
    std::unique_ptr<icu::Collator> collator(
        icu::Collator::createInstance(icu::Locale::forLanguageTag(tag, status), status));
    if (U_SUCCESS(status) && !tailoring.empty())
        collator = std::make_unique<icu::RuleBasedCollator>(
            static_cast<const icu::RuleBasedCollator&>(*collator).getRules() +
                icu::UnicodeString::fromUTF8(tailoring),
            status);
    if (U_FAILURE(status)) collator.reset();
    return collator;
}

/// Returns the cached collator, or nullptr if ICU cannot create it.
[[gnu::noinline]] std::shared_ptr<const icu::Collator> collator_of(const Collation& collation) {
    thread_local std::pair<const Collation*, std::shared_ptr<const icu::Collator>> last;
    if (last.first == &collation) return last.second;
    // A collator with its own rules has its own tables, of up to several hundred kB.
    constexpr std::size_t kMaxTailored = 32, kMaxPlain = 1024;
    using Collators =
        std::map<std::pair<std::string, std::string>, std::shared_ptr<const icu::Collator>>;
    static std::mutex mutex;
    static auto *plain = new Collators, *tailored = new Collators;
    const std::lock_guard lock(mutex);
    Collators& made = collation.tailoring.empty() ? *plain : *tailored;
    if (made.size() > (collation.tailoring.empty() ? kMaxPlain : kMaxTailored)) made.clear();
    std::shared_ptr<const icu::Collator>& collator = made[{collation.locale, collation.tailoring}];
    UErrorCode status = U_ZERO_ERROR;
    if (!collator) collator = open_collator(collation.locale, collation.tailoring, status);
    if (!collator) return nullptr;
    // The thread gets its own reference count, so that parallel sorts do not contend for one.
    const auto own = std::make_shared<std::shared_ptr<const icu::Collator>>(collator);
    last = {&collation, {own, collator.get()}};
    return last.second;
}

Result<std::string> libc_name(const std::string& locale) {
    if (std::optional<std::string> name = canonical_libc_locale(locale)) return std::move(*name);
    return error(SqlState::kInvalidParameterValue,
                 "could not create locale \"{}\": No such file or directory", locale);
}

Result<std::string> libc_rules(const LocaleOptions& options) {
    const std::string name = TRY(libc_name(options.locale));
    const std::string ctype = TRY(libc_name(options.ctype.empty() ? name : options.ctype));
    if ((name == "C") == (ctype == "C")) return "libc:" + name;
    return fmt::format("libc:{}{}", name, ctype == "C" ? kAsciiCaseOption : kSimpleCaseOption);
}

Result<std::string> built_in_provider_rules(const std::string& locale) {
    if (locale == "C" || locale == "PG_UNICODE_FAST") return "builtin:" + locale;
    if (locale == "C.UTF-8" || locale == "C.UTF8") return std::string("builtin:C.utf8");
    return error(SqlState::kWrongObjectType, "invalid locale name \"{}\" for builtin provider",
                 locale);
}

Result<std::string> icu_rules(const LocaleOptions& options) {
    const std::size_t end = options.locale.find(kTailoringPrefix);
    const std::string locale = options.locale.substr(0, end);
    const std::string tailoring =
        end == locale.npos ? "" : options.locale.substr(end + kTailoringPrefix.size());
    TRY(check_tailoring_size(tailoring));
    UErrorCode status = U_ILLEGAL_ARGUMENT_ERROR;
    if (locale.size() < ULOC_FULLNAME_CAPACITY && is_ascii(locale)) {
        status = U_ZERO_ERROR;
        const auto tag = icu::Locale(locale.c_str()).toLanguageTag<std::string>(status);
        if (open_collator(tag, tailoring, status)) {
            std::string rules = "icu:" + tag;
            if (!options.is_deterministic) rules += kNondeterministicOption;
            if (!tailoring.empty()) append_as_letters(tailoring, rules += kTailoringPrefix);
            return rules;
        }
    }
    return error(SqlState::kInvalidParameterValue,
                 "could not open collator for locale \"{}\"{}: {}", locale,
                 tailoring.empty() ? "" : " with rules \"" + tailoring + '"', u_errorName(status));
}

using SortKeyBuffer = boost::container::small_vector<char, 256>;

Status compute_sort_key(const Collation& collation, std::string_view text, SortKeyBuffer& key) {
    std::string buffer;
    if (collation.encoding) {
        text = database_bytes(text, buffer, *find_encoding(*collation.encoding));
        if (collation.locale == "C") {
            key.assign(text.begin(), text.end());
            key.push_back('\0');
            return {};
        }
    }
    const auto collator = collator_of(collation);
    if (!collator)
        return error(SqlState::kInvalidParameterValue, "could not open collator for locale \"{}\"",
                     collation.locale);
    const auto too_long = [] {
        return Error(SqlState::kProgramLimitExceeded, "text is too long to be collated");
    };
    if (text.size() > kShortCollatedBytes) {
        const std::string long_key = long_sort_key(*collator, text);
        if (long_key.empty()) return too_long();
        key.assign(long_key.begin(), long_key.end());
        return {};
    }
    const auto wide = icu::UnicodeString::fromUTF8(text);
    key.resize(2 * text.size() + 16, boost::container::default_init);
    const auto fill = [&] {
        return static_cast<std::size_t>(
            collator->getSortKey(wide, reinterpret_cast<std::uint8_t*>(key.data()),
                                 static_cast<std::int32_t>(key.size())));
    };
    const std::size_t size = fill(), capacity = key.size();
    if (size == 0) return too_long();
    key.resize(size);
    if (size > capacity) fill();
    return {};
}

}  // namespace

std::span<const Collation> all_collations() {
    static const auto* all = new std::vector<Collation>(list_collations());
    return *all;
}

const Collation* find_built_in_collation(std::string_view name) {
    if (name.empty()) return nullptr;
    static const auto* by_name = [] {
        auto all = std::make_unique<std::unordered_map<std::string_view, const Collation*>>();
        for (const Collation& collation : all_collations())
            all->emplace(collation.name, &collation);
        return all.release();
    }();
    const auto found = by_name->find(name);
    return found == by_name->end() ? nullptr : found->second;
}

std::string built_in_locale(const Collation& collation) {
    if (collation.provider == 'i') return collation.locale;
    if (collation.provider == 'c') return collation.name == "ucs_basic" ? "C" : collation.name;
    return collation.case_mapping == CaseMapping::kFull ? "PG_UNICODE_FAST" : "C.UTF-8";
}

Oid user_collation_oid(std::string_view key) {
    return number_or_zero<Oid>(key);
}

[[gnu::noinline]] const Collation* find_collation(std::string_view key) {
    if (key.find(':') == key.npos) return find_built_in_collation(key);
    thread_local const Collation* last = nullptr;
    if (last && last->name == key) return last;
    static std::mutex mutex;
    static auto* known = new std::map<std::string, Collation, std::less<>>;
    const std::lock_guard lock(mutex);
    auto found = known->find(key);
    if (found == known->end()) found = known->emplace(key, collation_of_key(key)).first;
    return last = &found->second;
}

Result<std::string> collation_rules(const LocaleOptions& options) {
    return options.provider == 'c'   ? libc_rules(options)
           : options.provider == 'i' ? icu_rules(options)
                                     : built_in_provider_rules(options.locale);
}

Result<std::string> database_collation_rules(const LocaleOptions& options,
                                             std::string_view encoding) {
    const std::int32_t number = find_encoding(encoding)->number;
    const std::string rules = TRY(collation_rules(options));
    const bool is_bytewise = collation_of_key(":" + rules).locale.empty();
    const bool has_unicode_order =
        number == Encoding::kUtf8 || number == Encoding::kLatin1 || number == Encoding::kSqlAscii;
    if (is_bytewise ? has_unicode_order : number != Encoding::kSqlAscii) return rules;
    return fmt::format("{}{}{}", rules, kEncodingOption, encoding);
}

Status append_binary_sort_key(const Collation& collation, std::string_view text, std::string& out) {
    SortKeyBuffer key;
    TRY(compute_sort_key(collation, text, key));
    out.append(key.data(), key.size());
    return {};
}

Status append_sort_key(const Collation& collation, std::string_view text, std::string& out) {
    SortKeyBuffer key;
    TRY(compute_sort_key(collation, text, key));
    append_as_letters({key.data(), key.size()}, out);
    return {};
}

std::string collation_version(const Collation& collation) {
    if (collation.encoding && collation.locale == "C") return "1";
    const auto collator = collator_of(collation);
    if (!collator) return {};
    UVersionInfo version;
    collator->getVersion(version);
    return fmt::format("{}.{}.{}.{}", version[0], version[1], version[2], version[3]);
}

std::string provider_version(const Collation& collation) {
    if (collation.provider != 'i') return collation.provider == 'b' ? "1" : "";
    std::string version = collation_version(collation);
    while (version.ends_with(".0")) version.resize(version.size() - 2);
    return version;
}

}  // namespace aerolith
