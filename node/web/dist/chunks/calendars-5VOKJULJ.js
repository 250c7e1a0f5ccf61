import{b as r,c as m}from"./chunk-PSI4LPBF.js";import"./chunk-UYCJKVZB.js";import"./chunk-VKK3D5VA.js";export{r as Calendars,m as closedWords};
