#include "functions/set/regex_rows.h"

#include "functions/text/regex_search.h"

namespace aerolith {
namespace {

/// Fills a one-column chunk with the values from `next`, which returns nullopt at the end.
template <class Next>
Status fill_chunk(Oid type, Chunk& out, Next&& next) {
    out.columns.clear();
    Vector& column = out.columns.emplace_back(Type{type, -1}, kVectorSize);
    auto* values = column.data<std::string_view>();
    for (out.size = 0; out.size < kVectorSize; ++out.size) {
        std::optional<std::string_view> value = TRY(next());
        if (!value) break;
        values[out.size] = column.copy_bytes(*value);
    }
    return {};
}

class RegexMatchRows final : public SetSource {
  public:
    RegexMatchRows(std::string_view text, std::shared_ptr<const Regex> regex, bool all)
        : text_(text), regex_(std::move(regex)), all_(all) {}

    Status next(EvalContext& context, Chunk& out) override {
        return fill_chunk(type_oid::kTextArray, out, [&] { return next_match(context); });
    }

  private:
    Result<std::optional<std::string_view>> next_match(EvalContext& context) {
        if (from_ > text_.size()) return std::optional<std::string_view>();
        std::vector<Regex::Span> spans = TRY(regex_->match(context, searched_, from_));
        from_ = all_ && !spans.empty() ? next_search_offset(text_, spans[0]) : text_.size() + 1;
        if (spans.empty()) return std::optional<std::string_view>();
        groups_.clear();
        append_groups(text_, spans, groups_);
        return std::optional(std::string_view(groups_));
    }

    std::string text_, groups_;
    RegexText searched_{text_};
    std::shared_ptr<const Regex> regex_;
    bool all_;
    std::size_t from_ = 0;
};

class RegexPartRows final : public SetSource {
  public:
    RegexPartRows(std::string_view text, std::shared_ptr<const Regex> regex)
        : text_(text), parts_(std::move(regex), text_) {}

    Status next(EvalContext& context, Chunk& out) override {
        return fill_chunk(type_oid::kText, out, [&] { return parts_.next(context); });
    }

  private:
    std::string text_;
    RegexSplitter parts_;
};

Result<RegexFlags> flags_of(std::span<const Value> arguments, std::string_view function,
                            bool allow_global) {
    if (arguments.size() < 3) return RegexFlags();
    return parse_regex_flags(arguments[2].as<std::string_view>(), function, allow_global);
}

}  // namespace

Result<std::unique_ptr<SetSource>> open_regexp_matches(EvalContext&,
                                                       std::span<const Value> arguments) {
    RegexFlags flags = TRY(flags_of(arguments, "regexp_matches()", true));
    auto regex = TRY(Regex::compile(arguments[1].as<std::string_view>(), flags.options));
    return std::unique_ptr<SetSource>(
        new RegexMatchRows(arguments[0].as<std::string_view>(), std::move(regex), flags.global));
}

Result<std::unique_ptr<SetSource>> open_regexp_split(EvalContext&,
                                                     std::span<const Value> arguments) {
    RegexFlags flags = TRY(flags_of(arguments, "regexp_split_to_table()", false));
    auto regex = TRY(Regex::compile(arguments[1].as<std::string_view>(), flags.options));
    return std::unique_ptr<SetSource>(
        new RegexPartRows(arguments[0].as<std::string_view>(), std::move(regex)));
}

}  // namespace aerolith
