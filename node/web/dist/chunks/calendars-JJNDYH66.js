import{b as r,c as m}from"./chunk-56B5HPT7.js";import"./chunk-M7BK2DV5.js";import"./chunk-2SP4D3Z5.js";export{r as Calendars,m as closedWords};
