#include "choices.h"

#include <algorithm>

namespace aerolith::testing {

std::uint32_t Choices::below(std::uint32_t end) {
    std::uint32_t choice = 0;
    if (at_random_)
        choice = std::uniform_int_distribution<std::uint32_t>(0, end - 1)(random_);
    else if (taken_.size() < record_.size())
        choice = std::min(record_[taken_.size()], end - 1);
    taken_.push_back(choice);
    return choice;
}

std::string fill_shape(const std::string& shape, const std::function<std::string(char)>& part) {
    std::string text;
    for (std::size_t at = 0; at < shape.size(); ++at)
        text += shape[at] == '%' ? part(shape[++at]) : shape.substr(at, 1);
    return text;
}

Choices::Record shrink(Choices::Record record,
                       const std::function<bool(const Choices::Record&)>& fails) {
    auto try_instead = [&](Choices::Record simpler) {
        if (simpler == record || !fails(simpler)) return false;
        record = std::move(simpler);
        return true;
    };
    for (bool better = true; better;) {
        better = false;
        for (std::size_t length = 32; length > 0; length /= 2) {
            for (std::size_t at = 0; at < record.size();) {
                const std::size_t end = std::min(at + length, record.size());
                const auto first = record.begin() + static_cast<std::ptrdiff_t>(at),
                           last = record.begin() + static_cast<std::ptrdiff_t>(end);
                Choices::Record without(record.begin(), first), zeros = record;
                without.insert(without.end(), last, record.end());
                std::fill(zeros.begin() + (first - record.begin()),
                          zeros.begin() + (last - record.begin()), 0);
                if (try_instead(std::move(without)))
                    better = true;
                else if (try_instead(std::move(zeros)))
                    better = true, at = end;
                else
                    at = end;
            }
        }
        for (std::size_t at = 0; at < record.size(); ++at) {
            while (record[at] > 0) {
                Choices::Record smaller = record;
                smaller[at] /= 2;
                if (!try_instead(std::move(smaller))) break;
                better = true;
            }
        }
    }
    return record;
}

}  // namespace aerolith::testing
