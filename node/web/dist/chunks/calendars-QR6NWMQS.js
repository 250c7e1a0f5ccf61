import{b as r,c as m}from"./chunk-W4NVTFQT.js";import"./chunk-CK5HGUWK.js";import"./chunk-EWLMV45O.js";export{r as Calendars,m as closedWords};
