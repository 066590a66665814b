// Plots time series with Chart.js.
import {h, loadScripts} from "./dom.js";
import {bytes, clock, day, seconds, time} from "./format.js";

const kColors = ["#4f6bed", "#14a38b", "#e8912d", "#d6508f", "#8e62e0", "#2ba3d4", "#8a9a22", "#d9534a"];
const kTickSteps = [10, 30, 60, 300, 600, 900, 1800, 3600, 7200, 21600, 43200, 86400, 172800, 604800, 2592000];
export const seriesColor = index => kColors[index % kColors.length];
const themeColor = name => getComputedStyle(document.documentElement).getPropertyValue(name);

// Returns ticks at round times of the browser's time zone.
function timeTicks(from, to, width) {
  const step = kTickSteps.find(step => (to - from) / step <= width / 70) ?? to - from;
  const zone = new Date(from * 1000).getTimezoneOffset() * 60,
    ticks = [];
  for (let value = Math.ceil((from - zone) / step) * step + zone; value <= to; value += step) ticks.push({value});
  return ticks;
}

function tickLabel(value, _, ticks) {
  const step = ticks[1]?.value - ticks[0].value;
  return step >= 86400 || clock(value) == "00:00" ? day(value) : step < 60 ? time(value).slice(-8) : clock(value);
}

// Returns a step that is round in the unit in which `format` displays `top`.
function valueStep(top, format) {
  const units = format == bytes ? [2 ** 40, 2 ** 30, 2 ** 20, 2 ** 10] : format == seconds ? [3600, 60] : [];
  const unit = units.find(unit => top >= unit) ?? 1,
    rough = (top || 1) / unit / 3;
  const power = 10 ** Math.floor(Math.log10(rough));
  return [1, 2, 5, 10].find(factor => factor * power >= rough) * power * unit;
}

// Interrupts a line where samples are missing. Old samples are further apart, so a gap is relative to its neighbours.
const withGaps = points =>
  points.flatMap((point, i) => {
    const gap = at => points[at]?.x - points[at - 1]?.x || 0,
      usual = Math.max(gap(i - 1), gap(i + 1));
    return usual && gap(i) > 4 * usual ? [{x: point.x - 1, y: null}, point] : [point];
  });

// Calls `onSelect` with the range that the user drags over.
function allowSelection(box, toTime, onSelect) {
  box.onpointerdown = down => {
    if (down.button) return;
    const offset = event => Math.max(0, Math.min(box.clientWidth, event.clientX - box.getBoundingClientRect().left));
    const span = event => [offset(down), offset(event)].sort((a, b) => a - b),
      mark = box.appendChild(h("div.selection"));
    box.setPointerCapture(down.pointerId);
    box.onpointermove = event => {
      const [left, right] = span(event);
      Object.assign(mark.style, {left: `${left}px`, width: `${right - left}px`});
    };
    box.onlostpointercapture = () => (mark.remove(), (box.onpointermove = box.onpointerup = null));
    box.onpointerup = event => span(event)[1] - span(event)[0] > 8 && onSelect(span(event).map(toTime));
  };
}

// Returns an element with the method show(series, from, to), where a series is {label, color, points: [{x, y}]}.
// The plot is released when `signal` aborts.
export async function plot({label, format, signal, onSelect, type = "line"}) {
  await loadScripts("chart.min.js");
  signal.throwIfAborted();
  const canvas = h("canvas", {role: "img", ariaLabel: label}),
    box = h("div.plot", canvas);
  const ticks = {color: () => themeColor("--faint"), font: {size: 11, family: themeColor("--sans")}};
  const chart = new Chart(canvas, {
    type,
    data: {datasets: []},
    options: {
      animation: false,
      maintainAspectRatio: false,
      parsing: false,
      interaction: {mode: "nearest", axis: "x", intersect: false},
      scales: {
        x: {
          type: "linear",
          offset: false,
          grid: {display: false, drawBorder: false},
          afterBuildTicks: axis => (axis.ticks = timeTicks(axis.min, axis.max, axis.chart.width || 300)),
          ticks: {...ticks, maxRotation: 0, callback: tickLabel},
        },
        y: {
          min: 0,
          grid: {color: () => themeColor("--line"), drawBorder: false, drawTicks: false},
          afterFit: axis => (axis.width = 60),
          ticks: {...ticks, autoSkip: false, padding: 8, callback: value => format(value)},
        },
      },
      plugins: {
        legend: {display: false},
        tooltip: {
          boxPadding: 4,
          callbacks: {
            title: ([item]) => time(item.parsed.x),
            label: item => `${item.dataset.label}: ${format(item.parsed.y)}`,
          },
        },
      },
    },
  });
  addEventListener("themechange", () => chart.update(), {signal});
  signal.addEventListener("abort", () => chart.destroy());
  if (onSelect) allowSelection(box, pixel => Math.round(chart.scales.x.getValueForPixel(pixel)), onSelect);

  box.show = (series, from, to) => {
    if (signal.aborted) return box;
    chart.data.datasets = series.map(({label, color, points}) => {
      const data = type == "line" ? withGaps(points) : points;
      const isAlone = ({dataIndex: i}) => data[i - 1]?.y == null && data[i + 1]?.y == null;
      return {
        label,
        data,
        borderColor: color,
        borderWidth: 1.75,
        barThickness: 4,
        fill: series.length == 1,
        cubicInterpolationMode: "monotone",
        backgroundColor: type == "line" ? `${color}12` : color,
        pointBackgroundColor: color,
        pointRadius: context => (isAlone(context) ? 2 : 0),
        pointHoverRadius: 3,
      };
    });
    Object.assign(chart.options.scales.x, {min: from, max: to});
    const top = Math.max(0, ...series.flatMap(({points}) => points.map(({y}) => y)));
    chart.options.scales.y.ticks.stepSize = valueStep(top, format);
    chart.update();
    return box;
  };
  return box;
}
