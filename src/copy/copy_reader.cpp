#include "copy/copy_reader.h"

#include <chrono>

#include "common/clip_text.h"
#include "copy/file_format.h"
#include "functions/misc/input_errors.h"
#include "planner/physical/parallel_safety.h"

namespace aerolith {
namespace {

/// The input size after which parsing becomes parallel, and the approximate size of a block.
constexpr std::size_t kUnsharedBytes = 1u << 20, kCopyBlockBytes = 512u << 10;

}  // namespace

CopyReader::CopyReader(CopyInput input, CopyOptions options, std::string table,
                       std::vector<CopyColumn> columns, const FormatSettings& format)
    : input_(std::move(input)),
      options_(std::move(options)),
      table_(std::move(table)),
      columns_(std::move(columns)),
      format_(format),
      decoder_(*options_.encoding) {
    for (const CopyColumn& column : columns_) types_.push_back(&type_info(column.type.oid));
}

Result<bool> CopyReader::fill(std::size_t wanted) {
    while (buffer_.size() - at_ < wanted && !input_ended_) {
        if (at_ > (1 << 16) && at_ * 2 > buffer_.size()) {
            buffer_.erase(0, at_);
            at_ = 0;
        }
        auto piece = TRY(input_());
        has_asked_ = true;
        input_ended_ = !piece;
        if (options_.format->is_binary) {
            if (piece) buffer_.append(*piece);
            continue;
        }
        Status decoded = piece ? decoder_.append(*piece, buffer_) : decoder_.finish(buffer_);
        if (!decoded.ok())
            return decoded.take_error().context(fmt::format("COPY {}, line {}", table_, line_ + 1));
    }
    return buffer_.size() - at_ >= wanted;
}

Error CopyReader::in_row(Error error, std::string_view column) const {
    if (!error.diagnostic().context.empty()) return error;
    std::string context = column.empty()
                              ? fmt::format("COPY {}, line {}", table_, line_)
                              : fmt::format("COPY {}, line {}, column {}", table_, line_, column);
    return std::move(error).context(std::move(context));
}

Status CopyReader::set_field(Chunk& out, std::size_t row, std::size_t column,
                             std::string_view text) {
    const TypeInfo& info = *types_[column];
    Vector& vector = out.columns[column];
    std::int32_t typmod = columns_[column].type.typmod;
    if (info.oid == type_oid::kText || (info.oid == type_oid::kVarchar && typmod < 0)) {
        vector.data<std::string_view>()[row] = vector.copy_bytes(text);
        return {};
    }
    bytes_.clear();
    Result<Datum> parsed = info.parse(text, typmod, format_, bytes_);
    if (!parsed.ok() && skipping_ && is_invalid_input(parsed.error())) {
        if (invalid_field_.empty())
            invalid_field_ =
                fmt::format("\"{}\": \"{}\"", columns_[column].name, clip_text(text, 100));
        vector.set_null(row);
        return {};
    }
    if (!parsed.ok())
        return parsed.take_error().context(fmt::format("COPY {}, line {}, column {}: \"{}\"",
                                                       table_, line_, columns_[column].name,
                                                       text.substr(0, 100)));
    vector.set(row, info.result_datum(*parsed, bytes_));
    return {};
}

Status CopyReader::set_default(Chunk& out, std::size_t row, std::size_t column) const {
    if (!columns_[column].has_default)
        return in_row(
            Error(SqlState::kBadCopyFileFormat, "unexpected default marker in COPY data")
                .detail(fmt::format("Column \"{}\" has no default value.", columns_[column].name)));
    out.columns[column].set_null(row);
    out.columns[columns_.size() + column].data<bool>()[row] = true;
    return {};
}

Status CopyReader::skip_rest() {
    has_end_marker_ = true;
    do consume(buffered().size());
    while (TRY(fill(1)));
    return {};
}

bool CopyReader::may_share() const {
    return !skipping_ && worker_group_.pool && worker_group_.threads > 1 &&
           consumed_ >= kUnsharedBytes && std::ranges::all_of(types_, [](const TypeInfo* type) {
               return type->oid < kFirstCatalogType && parses_without_session(type->oid);
           });
}

void CopyReader::start_blocks() {
    while (failure_.ok() && blocks_.size() <= worker_group_.threads) {
        if (Result<bool> filled = fill(kCopyBlockBytes); !filled.ok())
            failure_ = filled.take_error();
        const std::string_view text = buffered().substr(0, 2 * kCopyBlockBytes);
        const std::size_t bytes = whole_rows(text);
        if (bytes == 0) return;
        Block& block = blocks_.emplace_back();
        block.text = text.substr(0, bytes);
        consume(bytes);
        block.task.emplace(*worker_group_.pool, *worker_group_.use,
                           [this, &block] { return parse_block(block, 0); });
    }
}

Status CopyReader::parse_block(Block& block, std::uint64_t line) const {
    CopyOptions options = options_;
    options.header = false;
    const auto reader =
        options_.format->make_reader(nullptr, std::move(options), table_, columns_, format_);
    reader->buffer_ = block.text;
    reader->input_ended_ = true;
    reader->line_ = line;
    block.chunks.clear();
    for (;;) {
        Chunk chunk;
        TRY(reader->next(chunk));
        if (chunk.size == 0) break;
        block.chunks.push_back(std::move(chunk));
    }
    block.lines = reader->line_ - line;
    block.has_end_marker = reader->has_end_marker_;
    return {};
}

Status CopyReader::finish_block() {
    Block& block = blocks_.front();
    // Parse a failed block again, because its line numbers are known only now.
    if (!block.task->finish().ok()) TRY(parse_block(block, line_));
    chunks_ = std::move(block.chunks);
    line_ += block.lines;
    const bool is_last = block.has_end_marker;
    blocks_.pop_front();
    if (!is_last) return {};
    blocks_.clear();
    TRY(std::exchange(failure_, {}));
    return skip_rest();
}

Status CopyReader::next(Chunk& out) {
    while (chunks_.empty() && may_share()) {
        start_blocks();
        if (blocks_.empty()) break;
        TRY(finish_block());
    }
    if (!chunks_.empty()) {
        out = std::move(chunks_.front());
        chunks_.pop_front();
        return {};
    }
    if (!failure_.ok())
        return failure_.take_error().context(fmt::format("COPY {}, line {}", table_, line_ + 1));
    // An empty chunk ends the stream, so read on if all rows were skipped.
    for (;;) {
        const std::int64_t skipped_before = skipped_;
        out = Chunk();
        for (const CopyColumn& column : columns_) out.columns.emplace_back(column.type);
        for (std::size_t i = 0; options_.default_text && i < columns_.size(); ++i)
            std::fill_n(out.columns.emplace_back(Type{type_oid::kBool}).data<bool>(), kVectorSize,
                        false);
        TRY(read_rows(out));
        if (out.size > 0 || skipped_ == skipped_before) return {};
    }
}

Result<bool> CopyReader::keeps_row(const Chunk& out, std::size_t row) {
    TRY(skipping_->check_interrupts());
    for (std::size_t i = 0; i < columns_.size() && invalid_field_.empty(); ++i) {
        if (types_[i]->oid < kFirstCatalogType) continue;
        if (options_.default_text && out.columns[columns_.size() + i].at(row).as<bool>()) continue;
        const Value value = out.columns[i].value(row);
        if (!TRY(domain_violation(value, *skipping_))) continue;
        std::string text;
        if (!value.is_null()) types_[i]->print(value.datum(), format_, text);
        invalid_field_ = fmt::format(
            "\"{}\": {}", columns_[i].name,
            value.is_null() ? "null input" : fmt::format("\"{}\"", clip_text(text, 100)));
    }
    if (invalid_field_.empty()) return true;
    if (options_.verbosity == CopyOptions::Verbosity::kVerbose)
        send_notice(
            fmt::format("skipping row due to data type incompatibility at line {} for column {}",
                        line_, invalid_field_));
    invalid_field_.clear();
    if (++skipped_ <= options_.reject_limit || options_.reject_limit == 0) return false;
    return in_row(error(SqlState::kInvalidTextRepresentation,
                        "skipped more than REJECT_LIMIT ({}) rows due to data type incompatibility",
                        options_.reject_limit));
}

void CopyReader::report_skipped_rows() const {
    if (skipped_ > 0 && options_.verbosity != CopyOptions::Verbosity::kSilent)
        send_notice(fmt::format("{} {} skipped due to data type incompatibility", skipped_,
                                skipped_ == 1 ? "row was" : "rows were"));
}

void CopyReader::send_notice(std::string message) const {
    skipping_->notice(Error(SqlState::kSuccessfulCompletion, std::move(message))
                          .severity(Severity::kNotice)
                          .diagnostic());
}

Status CopyReader::read_rows(Chunk& out) {
    // Return partial chunks from a slow stream, so that a bad row is reported before the stream ends.
    constexpr std::chrono::milliseconds kTimeout(50);
    const auto start = std::chrono::steady_clock::now();
    const std::uint64_t consumed_before = consumed_;
    Selection kept;
    while (out.size < kVectorSize) {
        if (!TRY(read_row(out, out.size))) break;
        if (skipping_ && TRY(keeps_row(out, out.size)))
            kept.push_back(static_cast<std::uint32_t>(out.size));
        ++out.size;
        if (consumed_ - consumed_before > kVectorBytes) break;
        if (std::exchange(has_asked_, false) && std::chrono::steady_clock::now() - start > kTimeout)
            break;
    }
    if (skipping_ && kept.size() < out.size)
        out.select(std::make_shared<Selection>(std::move(kept)));
    return {};
}

}  // namespace aerolith
