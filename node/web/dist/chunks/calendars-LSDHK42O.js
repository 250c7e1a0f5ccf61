import{c as r,d as m}from"./chunk-6UOSGFFT.js";import"./chunk-N7FUSMSJ.js";export{r as Calendars,m as closedWords};
