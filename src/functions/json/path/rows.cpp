#include <deque>

#include "functions/families.h"
#include "functions/json/path/path_calls.h"
#include "functions/json/query_options.h"

// Set-returning JSON path functions: jsonb_path_query and JSON_TABLE.
namespace aerolith {
namespace {

/// Iterates over the documents of a batch, which are the first argument.
class DocumentRows : public BatchSetSource {
  protected:
    DocumentRows(std::vector<Vector> arguments, std::size_t count)
        : arguments_(std::move(arguments)), count_(count) {}

    /// Advances to the next call in which none of the first `strict` arguments is NULL. Returns false at the end.
    bool next_call(std::size_t strict) {
        while (next_ < count_) {
            call_ = next_++;
            prefetch_document(arguments_[0].view(), call_, count_);
            auto is_null = [&](const Vector& argument) { return argument.is_null(call_); };
            if (std::ranges::any_of(std::span(arguments_).first(strict), is_null)) continue;
            document_ = JsonbView(arguments_[0].view().get<std::string_view>(call_));
            return true;
        }
        return false;
    }

    const std::vector<Vector> arguments_;
    std::uint32_t call_ = 0;
    JsonbView document_{{}};

  private:
    const std::size_t count_;
    std::uint32_t next_ = 0;
};

template <bool with_zones>
class PathRows final : public DocumentRows {
  public:
    PathRows(EvalContext& context, std::vector<Vector> arguments, std::size_t count)
        : DocumentRows(std::move(arguments), count), path_(context, arguments_, with_zones) {}

    Status next(Chunk& out, Selection& calls) override {
        Vector& items = out.columns[0];
        items.keep_alive(arguments_[0]);
        while (out.size < kVectorSize) {
            if (at_ < found_.size()) {
                items.data<std::string_view>()[out.size++] =
                    keep_item(found_[at_++], document_, items);
                calls.push_back(call_);
                continue;
            }
            if (!next_call(arguments_.size())) break;
            TRY(TRY(path_.of_row(call_))->query(document_, found_));
            at_ = 0;
        }
        return {};
    }

  private:
    PathCalls path_;
    PathSequence found_;
    std::size_t at_ = 0;
};

/// Produces the rows from which the columns of JSON_TABLE are computed. Each item yields the rows of its nested paths,
/// one path after another, or a single row if they match nothing.
/// Arguments: the document, JsonQueryOptions, the PASSING values, then each path and its parent's index.
/// Columns: for each path, its item and the item's ordinal (NULL in rows of other paths), then the PASSING values.
class JsonTableRows final : public DocumentRows {
  public:
    JsonTableRows(EvalContext& context, std::vector<Vector> arguments, std::size_t count)
        : DocumentRows(std::move(arguments), count),
          options_(JsonQueryOptions::parse(arguments_[1].at(0).as<std::string_view>())),
          passed_(std::span(arguments_).subspan(2, options_.names.size())) {
        for (std::size_t at = 2 + passed_.size(); at < arguments_.size(); at += 2) {
            Level& level = levels_.emplace_back();
            level.path.emplace(context, arguments_[at], options_.names, passed_,
                               options_.on_error != JsonQueryOptions::Behavior::kError);
            if (const auto parent = arguments_[at + 1].at(0).as<std::int32_t>(); parent >= 0)
                levels_.at(static_cast<std::size_t>(parent)).nested.push_back(&level);
        }
    }

    Status next(Chunk& out, Selection& calls) override {
        while (out.size < kVectorSize) {
            if (TRY(advance(levels_.front()))) {
                write_row(out);
                calls.push_back(call_);
                continue;
            }
            if (!next_call(1)) break;
            TRY(start(levels_.front(), document_));
        }
        for (std::size_t i = 0; i < levels_.size(); ++i)
            out.columns[2 * i].keep_alive(arguments_[0]);
        for (std::size_t i = 0; i < passed_.size(); ++i)
            out.columns[2 * levels_.size() + i] =
                passed_[i].slice(std::make_shared<Selection>(calls));
        return {};
    }

  private:
    struct Level {
        std::optional<PathCalls> path;
        std::vector<Level*> nested;
        PathSequence found;
        std::size_t taken = 0;  // items consumed from `found`; the last is current
        bool has_item = false;
        std::string moment;  // the item as JSON, if it is a date or time
    };

    Status start(Level& level, JsonbView document) {
        if (TRY(TRY(level.path->of_row(call_))->query(document, level.found)) ==
            PathOutcome::kError)
            level.found.clear();
        level.taken = 0;
        return {};
    }
    Result<bool> advance_nested(Level& level) {
        for (Level* nested : level.nested)
            if (TRY(advance(*nested))) return true;
        return false;
    }
    Result<bool> advance(Level& level) {
        if (level.has_item && TRY(advance_nested(level))) return true;
        level.has_item = level.taken < level.found.size();
        if (!level.has_item) return false;
        PathItem& item = level.found[level.taken++];
        if (item.is_datetime()) {
            level.moment.clear();
            append_item(item, level.moment);
            item = JsonbView(level.moment);
        }
        for (Level* nested : level.nested) TRY(start(*nested, item.json()));
        TRY(advance_nested(level));
        return true;
    }
    void write_row(Chunk& out) const {
        const std::size_t row = out.size++;
        auto column = out.columns.begin();
        for (const Level& level : levels_) {
            Vector &items = *column++, &numbers = *column++;
            if (level.has_item) {
                items.data<std::string_view>()[row] =
                    keep_item(level.found[level.taken - 1], document_, items);
                numbers.data<std::int32_t>()[row] = static_cast<std::int32_t>(level.taken);
            } else {
                items.set_null(row);
                numbers.set_null(row);
            }
        }
    }

    const JsonQueryOptions options_;
    const std::span<const Vector> passed_;
    std::deque<Level> levels_;
};

template <class Rows>
std::unique_ptr<BatchSetSource> open_rows(EvalContext& context, std::vector<Vector> arguments,
                                          std::size_t count) {
    return std::make_unique<Rows>(context, std::move(arguments), count);
}

constexpr SetFunctionSpec kJsonPathSetFunctions[] = {
    {.oid = 4006,
     .signature = "jsonb_path_query(jsonb, jsonpath, jsonb = {}, boolean = false) -> setof jsonb",
     .summary = "Returns one row for each item that a JSON path returns.",
     .open_batch = open_rows<PathRows<false>>},
    {.oid = 1179,
     .signature =
         "jsonb_path_query_tz(jsonb, jsonpath, jsonb = {}, boolean = false) -> setof jsonb",
     .summary = "Like jsonb_path_query, but allows date/time comparisons that need the session's "
                "time zone.",
     .volatility = Volatility::kStable,
     .open_batch = open_rows<PathRows<true>>},
    {.oid = json_function::kTable,
     .signature = "aerolith.json_table(internal) -> setof record",
     .summary = "Produces the rows of JSON_TABLE; for internal use.",
     .volatility = Volatility::kStable,
     .nulls = Nulls::kCalled,
     .open_batch = open_rows<JsonTableRows>},

};

}  // namespace

std::span<const SetFunctionSpec> json_path_set_functions() {
    return kJsonPathSetFunctions;
}

}  // namespace aerolith
