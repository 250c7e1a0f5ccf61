import{b as r,c as m}from"./chunk-UPDL5OTG.js";import"./chunk-DYZS7UK3.js";import"./chunk-WZ6HXUZI.js";import"./chunk-UD3UIALJ.js";export{r as Calendars,m as closedWords};
