import{b as r,c as m}from"./chunk-HEZF6OSU.js";import"./chunk-RJNOAEYS.js";import"./chunk-YDHEU5MG.js";export{r as Calendars,m as closedWords};
